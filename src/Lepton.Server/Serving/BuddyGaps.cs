using Lepton.Model;

namespace Lepton.Server;

/// <summary>Finds the settings that a job would miss at a buddy of its region.</summary>
internal static class BuddyGaps
{
    /// <summary>Refuses a job with a field that a buddy would drop.</summary>
    public static void RequireAbilities(JobSpec spec, RegionId owner, IReadOnlyList<FleetPicture.RegionAnswer> fleet)
    {
        var needs = JobNeeds.OfOwner(spec);
        var buddies = fleet.FirstOrDefault(answer => answer.Region == owner)?.Last?.Buddies.OrEmpty() ?? [];
        foreach (var buddy in fleet.Where(one => buddies.Contains(one.Region)))
        {
            if (buddy.Last is null) continue;
            if (Abilities.Lacking(buddy.Last.Abilities, needs) is not [var need, ..]) continue;
            throw LeptonException.Of(
                Client.Wire.ProblemCodes.Conflict,
                $"The silo of {buddy.Region}, a buddy of {owner}, lacks the ability {need}.",
                $"Upgrade the silo of {buddy.Region}, or submit the job with `durability: region`.");
        }
    }

    /// <summary>Returns notes for the submitter. A buddy that does not answer gets none.</summary>
    public static IEnumerable<string> Of(JobSpec spec, RegionId owner, IReadOnlyList<FleetPicture.RegionAnswer> fleet)
    {
        var buddies = fleet.FirstOrDefault(answer => answer.Region == owner)?.Last?.Buddies.OrEmpty() ?? [];
        foreach (var view in fleet.Where(one => buddies.Contains(one.Region)).Select(one => one.View))
        {
            if (view is not { Queues.IsDefault: false }) continue;
            var lacks = $"{view.Summary.Region}, a buddy of {owner}, lacks";
            var queue = view.Queues.FirstOrDefault(one => one.Name == spec.Queue);
            if (queue is null || (!queue.Teams.IsDefaultOrEmpty && !queue.Teams.Contains(spec.Tenant)))
            {
                yield return $"{lacks} queue {spec.Queue} for team {spec.Tenant}, so the job cannot run there.";
            }

            if (view.Webhooks.IsDefault) continue;
            var listed = view.Webhooks.Where(hook => hook.Takes(spec.Tenant)).Select(hook => hook.Name);
            foreach (var name in spec.Notify.OrEmpty().Except(listed))
            {
                yield return $"{lacks} webhook {name} for team {spec.Tenant}, so it is not called after a takeover.";
            }
        }
    }
}
