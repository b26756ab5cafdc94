using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Checks whether the jobs of the fleet would outlive a region.</summary>
internal static class BuddyChecks
{
    private const string Check = "buddies";
    private const string Witness = "lepton region invite NAME --witness";
    private const int VotersNeeded = 3;
    private const int LongLagSeconds = 600;

    public static IEnumerable<Finding> All(
        IReadOnlyList<RegionDetail> regions, IReadOnlyList<HoldingDetail> holdings, int voters)
    {
        var naming = regions.Where(region => region.Buddies is { IsEmpty: false }).ToList();
        if (naming.Count == 0 && holdings.Count == 0) yield break;
        foreach (var holding in holdings) yield return Of(holding);
        foreach (var region in naming)
        {
            if (voters < VotersNeeded)
            {
                yield return Finding.Warn(
                    Check,
                    $"{region.Region} names buddies, but the fleet has {Words.Count(voters, "voter")}: new jobs are "
                    + "kept in one region only",
                    $"Add a third region, or a witness: {Witness}.");
            }
            else if (!region.Buddies!.Value.Intersect(regions.Select(other => other.Region)).Any())
            {
                yield return Finding.Warn(
                    Check,
                    $"no buddy of {region.Region} is in the fleet: new jobs are kept in one region only",
                    "Invite one, or name others under `buddies` in its region file.");
            }
        }

        var plain = regions.Where(r => r.PlainJobs > 0).Select(r => $"{r.PlainJobs} in {r.Region}").ToList();
        if (plain.Count == 0) yield break;
        yield return Finding.Ok(Check, $"live plain jobs, in one region only: {string.Join(", ", plain)}");
    }

    /// <summary>Names the queues and webhooks of a region that its jobs would not find at a buddy.</summary>
    public static IEnumerable<Finding> Settings(IReadOnlyList<RegionDetail> regions, IEnumerable<QueueDetail> queues)
    {
        var names = queues.ToLookup(queue => queue.Region, queue => queue.Name);
        return
            from home in regions
            from buddy in regions
            where home.Buddies?.Contains(buddy.Region) == true
            let lacks = Lacking("queue", names[home.Region], names.Contains(buddy.Region) ? names[buddy.Region] : null)
                .Concat(Lacking("webhook", home.Webhooks, buddy.Webhooks))
                .ToList()
            where lacks.Count > 0
            select Finding.Warn(
                Check,
                $"{buddy.Region}, a buddy of {home.Region}, lacks {string.Join(", ", lacks)}",
                "Jobs need them there after a takeover. Add them: lepton region apply FILE --all-regions.");

        static IEnumerable<string> Lacking(string kind, IEnumerable<string>? needed, IEnumerable<string>? there) =>
            needed is null || there is null ? [] : needed.Except(there).Select(name => $"{kind} {name}");
    }

    private static Finding Of(HoldingDetail holding)
    {
        var said = $"the buddy jobs of {holding.Home} are {HoldingWords.Place(holding)}"
            + (HoldingWords.Behind(holding) is { } behind ? $" (behind: {behind})" : "")
            + (holding.IsEvacuated ? $"; {holding.Home} is evacuated" : "");
        return holding switch
        {
            { State: HoldingDetail.Unavailable } => Finding.Fail(
                Check, said, $"See whether a takeover comes by itself: lepton region takeover {holding.Home}."),
            { State: HoldingDetail.Alone, Candidate: { } next } => Finding.Warn(
                Check, said, $"Wait: they are being copied to {next}."),
            { State: HoldingDetail.Alone } => Finding.Warn(
                Check, said, $"{holding.Message} A new buddy takes a region that answers, and a majority.".TrimStart()),
            { LagSeconds: > LongLagSeconds } => Finding.Warn(
                Check, said, $"Check the link to {holding.Buddy}, and its disk."),
            _ => Finding.Ok(Check, said),
        };
    }
}
