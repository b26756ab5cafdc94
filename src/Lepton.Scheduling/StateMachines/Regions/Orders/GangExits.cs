using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.Orders;

/// <summary>Decides whether the members of a gang that have exited with 0 have succeeded.</summary>
/// <remarks>
/// Many workers exit with 0 when they lose a peer. So an exit is a success only once no member can start again.
/// The decision follows from the members' rows, and a restarted region reaches it again.
/// </remarks>
internal static class GangExits
{
    /// <summary>Decides for the gang of a task whose attempt has ended.</summary>
    public static void Decide(QueuedJob job, int index, Effects effects)
    {
        if (job.GroupOf(index).Group is not { Template.GangSize: > 1 } group) return;
        var (first, count) = group.GangOf(index);
        var exits = Enumerable.Range(first, count).Where(member => job.PlaceOf(member) == TaskPlace.Exited)
            .Select(member => job.Exits[member]).Where(exit => !exit.IsDecided).ToList();
        foreach (var start in exits.GroupBy(exit => (exit.Gang.Epoch, exit.Gang.Order)))
        {
            var gang = start.First().Gang;
            var deciding = gang.Members.Where(member => group.Template.DecidesEnd(member - first)).ToList();
            var restarts = deciding.Exists(member => job.PlaceOf(member) == TaskPlace.Again)
                || gang.Members.Any(member => job.PlaceOf(member) == TaskPlace.Fresh);
            if (!restarts && !gang.Members.All(member => HasEnded(job, member, gang)))
            {
                StopOthers(job, gang, deciding, effects);
                continue;
            }

            foreach (var exit in start)
            {
                var task = exit.Attempt.Task;
                job.Exits[task.Index] = exit with { IsDecided = true };
                effects.Send(Address.Of(task), new SettleMember(exit.Attempt, restarts), SendMode.UntilAnswered);
            }
        }
    }

    /// <summary>The members that end the gang succeed last, so a restarted region still finds their exits.</summary>
    private static void StopOthers(QueuedJob job, GangRun gang, List<int> deciding, Effects effects)
    {
        if (!deciding.TrueForAll(one => job.PlaceOf(one) == TaskPlace.Exited && HasEnded(job, one, gang))) return;
        if (job.Exits[deciding[0]] is not { HasStoppedOthers: false } exit) return;
        job.Exits[deciding[0]] = exit with { HasStoppedOthers = true };
        foreach (var task in gang.Members.Except(deciding).Select(index => new TaskId(job.Job, index)))
        {
            var order = new SettleMember(new(task, 1), Restarts: false) { Stops = true };
            effects.Send(Address.Of(task), order, SendMode.UntilAnswered);
        }
    }

    private static bool HasEnded(QueuedJob job, int member, GangRun gang) => job.PlaceOf(member) switch
    {
        TaskPlace.Exited => gang.IsSameStart(job.Exits[member].Gang),
        var place => place is TaskPlace.Settled or TaskPlace.Stopping or TaskPlace.Withdrawn,
    };
}
