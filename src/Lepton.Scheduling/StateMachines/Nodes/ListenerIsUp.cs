using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>A grain tells its own node that the silo now accepts the connections of agents.</summary>
internal sealed record ListenerIsUp : Message;
