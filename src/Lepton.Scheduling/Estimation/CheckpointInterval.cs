using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Advises the checkpoint interval that loses the least time to saving and to failures together.</summary>
internal static class CheckpointInterval
{
    /// <summary>The InfiniteHBD trace has 3.46 unplanned faults in 1,000 node-days.</summary>
    private const double NodeSecondsPerFault = 1000 * 86_400 / 3.46;

    private const double SavedBytesPerSecond = 200e6;
    private const double SaveSecondsWithoutSize = 10;

    /// <param name="bytes">The largest checkpoint of a member; null if no size is known.</param>
    /// <param name="measured">The longest time that a member took for its last save.</param>
    public static IntervalAdvice Advise(string group, TimeSpent time, int nodes, long? bytes, TimeSpan? measured = null)
    {
        var save = Math.Max(1, measured?.TotalSeconds ?? bytes / SavedBytesPerSecond ?? SaveSecondsWithoutSize);
        var between = time.Failures > 0 ? time.Computed / time.Failures : NodeSecondsPerFault / Math.Max(1, nodes);
        return new IntervalAdvice(group, Math.Max(1, Daly(save, between)), save, between, time.Failures > 0)
        {
            IsSaveMeasured = measured is not null,
        };
    }

    /// <summary>Daly's refinement of Young's square root, which also holds when failures are frequent.</summary>
    public static double Daly(double save, double betweenFailures)
    {
        var share = save / (2 * betweenFailures);
        if (share >= 1) return betweenFailures;
        return (Math.Sqrt(2 * save * betweenFailures) * (1 + (Math.Sqrt(share) / 3) + (share / 9))) - save;
    }
}
