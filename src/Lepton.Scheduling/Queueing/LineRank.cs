namespace Lepton.Scheduling.Queueing;

/// <summary>The place of a line in a queue that puts short work first.</summary>
/// <param name="Value">See <see cref="QueueKey.Rank"/>.</param>
/// <param name="Until">When the clock alone changes it; null: never.</param>
internal readonly record struct LineRank(double Value, DateTimeOffset? Until = null);
