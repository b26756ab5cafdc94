using Lepton.Scheduling.Placement;

namespace Lepton.Scheduling.Queueing;

/// <summary>What a pass looks at of the next task of a line. Lines that are equal in it have the same chances within one pass.</summary>
/// <param name="Shape">What the task asks of nodes and regions.</param>
/// <param name="TimeLimit">Longest time that its spec lets it run.</param>
/// <param name="ExpectedRun">Time that its submitter expects it to run.</param>
/// <param name="RunsAs">Name under which run times of its like are known; null: none are known under its own.</param>
/// <param name="LostItsPlace">It ran, and may use nodes on standby.</param>
internal readonly record struct LineLook(
    TaskShape Shape, TimeSpan? TimeLimit, TimeSpan? ExpectedRun, string? RunsAs, bool LostItsPlace)
{
    /// <summary>The members that must start together, 0 for a task, and whether their models may differ.</summary>
    public (int Members, bool MixesModels) Gang { get; init; }
}

/// <summary>Lines of one queue that look the same, in the order of the queue.</summary>
/// <param name="look">Null: each line of this class is looked at by itself.</param>
internal sealed class LineClass(LineLook? look)
{
    public LineLook? Look => look;

    public SortedRows<QueueKey, QueueLine> Lines { get; } = new();
}
