using Lepton.Model;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.StateMachines.Regions.Gates;

/// <summary>Finds the members that the next start of a gang needs.</summary>
internal static class GangMembers
{
    /// <summary>Lists the members of an own gang that have not ended, up to the first that does not wait.</summary>
    /// <returns>How many must start together; 0 if a member still runs or is being stopped.</returns>
    public static int Collect(FreshGroup group, int first, List<(int Index, WaitingTask? Before)> members)
    {
        members.Clear();
        var (job, template) = (group.Owner, group.Group.Template);
        var last = job.LastMemberOf(first);
        for (var index = first; index < first + template.GangSize && !(index > last); index++)
        {
            var place = job.PlaceOf(index);
            if (place == TaskPlace.Settled && !template.HasRoles() && template.Gang?.EndsWith is null) continue;
            var before = place == TaskPlace.Again ? job.Line!.Again.GetValueOrDefault(index) : null;
            if (place != TaskPlace.Fresh && before is null) return 0;
            members.Add((index, before));
        }

        return last is null ? Math.Min(template.GangLeast, members.Count) : members.Count;
    }

    /// <summary>Lists the members of another region's gang.</summary>
    /// <returns>How many must start together; 0 if a member has not arrived.</returns>
    public static int Collect(QueueLine line, GangRun gang, List<(int Index, WaitingTask? Before)> members)
    {
        members.Clear();
        foreach (var index in gang.Members)
        {
            if (!line.Again.TryGetValue(index, out var waiting) || !gang.IsSameStart(waiting.Run?.Gang)) return 0;
            members.Add((index, waiting));
        }

        return members.Count;
    }
}
