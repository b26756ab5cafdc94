using System.Net;

namespace Lepton.Hosting;

/// <summary>Tells the audit log of a refusal that has no HTTP answer. It is a service where callers sign in.</summary>
public delegate void MachineRefused(IPAddress? from, string call, string why);
