using Lepton.Agent.Keeping;
using Lepton.Model;

namespace Lepton.Agent.Gangs;

/// <summary>
/// The time that a region needs to stop a gang that has lost a member. A member waits for it only if it cannot start
/// because of the first one, as its job cannot judge that failure.
/// </summary>
internal static class GangNews
{
    /// <summary>How long a failure of this member may be due to another one; zero: it is alone.</summary>
    /// <param name="fixedTime">Replaces the time that follows from the lease.</param>
    public static TimeSpan Within(Assignment assignment, DeadlineFile deadline, TimeSpan? fixedTime)
    {
        if (assignment.Run.Gang is not { Members.Length: > 1 }) return TimeSpan.Zero;
        if (fixedTime is { } known) return known;
        // A silent machine is given up after its lease and a margin. What happens here is known by the next beats.
        var isOnOne = assignment.GangNodes.OrEmpty().Distinct().Count() <= 1;
        return isOnOne ? deadline.Length / 2 : deadline.Length * 2;
    }
}
