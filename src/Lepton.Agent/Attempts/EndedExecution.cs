namespace Lepton.Agent.Attempts;

/// <summary>What hooks learn of a command that has ended, beside the attempt's end.</summary>
/// <param name="Seen">The end as the runner has seen it.</param>
/// <param name="WasEndedForDisk">The attempt took too much disk space.</param>
internal sealed record EndedExecution(ExecutionEnd Seen, DateTimeOffset StartedAt, bool WasEndedForDisk);
