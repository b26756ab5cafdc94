namespace Lepton.Scheduling.Queueing.Preempting;

/// <summary>
/// What runs beyond the minimum of one elastic task. So many of those that run, whichever, give way to other work.
/// A gang is listed twice: as a whole, and by members that may go.
/// </summary>
internal sealed class Surplus
{
    /// <summary>How many run beyond the minimum and were not told to stop yet.</summary>
    public int Count { get; set; }

    /// <summary>A gang keeps its size until then, except against a queue that reclaims its quota.</summary>
    public DateTimeOffset From { get; init; }

    /// <summary>How many are thought of as gone.</summary>
    public int Taken { get; private set; }

    /// <summary>The gang is thought of as gone as a whole, so nothing is left of it.</summary>
    public bool IsGone { get; set; }

    public bool IsLeft => Taken < Count && !IsGone;

    /// <summary>Thinks of one more as gone; false when all were.</summary>
    public bool TryTake()
    {
        if (!IsLeft) return false;
        Taken++;
        return true;
    }

    public void PutBack() => Taken--;
}
