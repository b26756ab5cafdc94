namespace Lepton.Scheduling.Queueing.Preempting;

/// <summary>A node on which a preemptor could run, as one search for victims sees it.</summary>
/// <param name="free">
/// What is free once stopping tasks have left and held capacity is taken. The search changes it.
/// </param>
internal sealed class Site(int node, long[] free)
{
    public int Node => node;

    public long[] Free => free;

    /// <summary>The number of its rack; -1 if it has none.</summary>
    public int Rack { get; init; } = -1;

    /// <summary>The number of its zone; -1 if it has none.</summary>
    public int Zone { get; init; } = -1;

    /// <summary>Others have reserved it, so it counts only if something on it could be preempted.</summary>
    public bool IsReserved { get; init; }

    /// <summary>The possible victims that run on it, cheapest first.</summary>
    public List<VictimCandidate> Candidates { get; } = [];

    /// <summary>The chosen victims, or their members, that run on it.</summary>
    public List<RunningTask> Gone { get; } = [];

    /// <summary>How many members of the preemptor fit without the chosen victims.</summary>
    public int Pieces { get; set; }

    /// <summary>Marks the sites among which the preemptor is being placed.</summary>
    public int Scope { get; set; }

    /// <summary>Grows when its capacity is promised to a preemptor.</summary>
    public int Version { get; set; }
}

/// <summary>A task or gang that may be stopped. An elastic one can be listed twice: as surplus, and by right.</summary>
internal sealed class VictimCandidate(RunningTask task, bool isSurplus, VictimCost cost)
{
    public RunningTask Task => task;

    public IReadOnlyList<RunningTask> Parts { get; } = task.Parts;

    public bool IsSurplus => isSurplus;

    public VictimCost Cost { get; set; } = cost;

    /// <summary>The other entry of the same task.</summary>
    public VictimCandidate? Twin { get; set; }

    /// <summary>Its place among all candidates, cheapest first.</summary>
    public int Order { get; set; }

    /// <summary>Its place in the set of chosen victims; -1 if it is not chosen.</summary>
    public int Chosen { get; set; } = -1;

    /// <summary>It is stopped for an earlier preemptor.</summary>
    public bool IsTaken { get; set; }

    public bool IsAvailable => Chosen < 0 && !IsTaken && Twin is not ({ Chosen: >= 0 } or { IsTaken: true })
        && (isSurplus ? task.IsSpare : task is not { Members.Count: > 0, Surplus.Taken: > 0 });
}
