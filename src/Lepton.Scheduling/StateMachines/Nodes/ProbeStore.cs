using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>A node asks its own grain whether the store takes writes. <see cref="Ack"/> says that it does.</summary>
internal sealed record ProbeStore : Message;
