using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Counts the waiting tasks of stand-ins with the region that they live in, so people see them once.</summary>
/// <remarks>Their running tasks are counted already, by the regions that run them.</remarks>
internal static class StandIns
{
    /// <summary>The region machines that stand in for other regions at a host.</summary>
    public static IEnumerable<Address> At(RegionId host, ImmutableArray<Holding> known) =>
        from holding in known.OrEmpty()
        where holding.Holder == host && holding.Home != host
        select BuddyRoutes.At(host, Address.Of(holding.Home));

    /// <summary>Adds what waits in the queues of a stand-in to the host's queues of the same names.</summary>
    public static ImmutableArray<QueueState> With(this ImmutableArray<QueueState> own, QueueStates? standIn)
    {
        foreach (var queue in (standIn?.Queues ?? []).Where(queue => queue.Waiting > 0))
        {
            own = own.FirstOrDefault(q => q.Name == queue.Name) is not { } same ? own.Add(queue) : own.Replace(
                same,
                same with
                {
                    Waiting = same.Waiting + queue.Waiting,
                    OldestSince = new[] { same.OldestSince, queue.OldestSince }.Min(),
                });
        }

        return own;
    }
}
