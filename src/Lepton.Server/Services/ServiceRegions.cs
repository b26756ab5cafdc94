using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Services;

/// <summary>Finds the regions that are to run a service.</summary>
internal sealed class ServiceRegions(RegionDirectory directory, FleetPicture fleet, StartCheck startCheck)
{
    /// <summary>Returns the regions that have been heard, this one first.</summary>
    public async Task<List<RegionId>> Able(CancellationToken cancel) =>
    [
        directory.Self,
        .. from answer in await fleet.OfLately(cancel)
           where answer.Region != directory.Self && answer.Last is not null
           select answer.Region,
    ];

    /// <exception cref="LeptonException">A region of the service lacks its webhook.</exception>
    public async Task RequireSupport(ServiceDefinition before, ServiceDefinition next, CancellationToken cancel)
    {
        if (next.Find(next.Current) is not { Spec: var spec }) return;
        var isSame = before.Rules.Notify == next.Rules.Notify && before.Regions.SequenceEqual(next.Regions);
        foreach (var answer in await fleet.OfLately(cancel))
        {
            if (isSame || answer.View is not { } view || !next.Regions.Contains(answer.Region)) continue;
            var listed = view.Webhooks.OrEmpty().Where(hook => hook.Takes(spec.Tenant)).Select(hook => hook.Name);
            if (next.Rules.Notify?.Names.Except(listed).FirstOrDefault() is not { } unknown) continue;
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec,
                $"notify: region {answer.Region} has no webhook '{unknown}' for team {spec.Tenant}.",
                "An operator lists webhooks in the region file: see webhooks.md.");
        }
    }

    /// <summary>
    /// Returns the regions that the spec names. If it names none, these are all that could ever run a replica, and
    /// those that cannot say. Of these, the ones that do not run the service yet are unchecked.
    /// </summary>
    /// <exception cref="LeptonException">A region that is named could never run one, or none could.</exception>
    public async Task<(ImmutableArray<RegionId> All, ImmutableArray<RegionId> Unchecked)> For(
        JobSpec replica, ImmutableArray<RegionId> before, CancellationToken cancel)
    {
        var template = replica.Groups[0].Template;
        foreach (var region in template.Regions)
        {
            if (replica.Residency is { } residency && !residency.Allows(region))
            {
                throw LeptonException.Of(
                    ProblemCodes.InvalidSpec,
                    $"placement.regions names {region}, and the service may be in {residency}.",
                    "Remove the region, or widen placement.residency.");
            }
        }

        var isNamed = !template.Regions.IsEmpty;
        var asked = isNamed ? [.. template.Regions] : directory.RegionIds()
            .Where(region => replica.Residency?.Allows(region) != false && !template.Avoid.Contains(region.Value))
            .ToList();
        var verdicts = await Task.WhenAll(asked.Select(region => Verdict(replica, region, cancel)));
        var refusal = verdicts.Select(verdict => verdict.Never).FirstOrDefault(never => never is not null);
        ImmutableArray<RegionId> chosen =
        [
            .. asked.Where((region, i) => verdicts[i] is { Never: null } verdict
                && (isNamed || verdict.HasAnswered || before.Contains(region))),
        ];
        if (refusal is not null && (isNamed || chosen.IsEmpty)) throw refusal;
        ImmutableArray<RegionId> all = [.. asked.Where((_, i) => verdicts[i].Never is null)];
        return !chosen.IsEmpty ? (all, all.RemoveRange(chosen)) : throw LeptonException.Of(
            ProblemCodes.RegionUnreachable,
            "No region that may run the service answers.",
            "Submit again when one is back, or name the regions in placement.regions.");
    }

    private async Task<(bool HasAnswered, LeptonException? Never)> Verdict(
        JobSpec replica, RegionId region, CancellationToken cancel)
    {
        var group = replica.Groups[0];
        if (DataRoute.To(group.Template.Routes, region) is { Bar: not RouteBar.None } route)
        {
            var (why, help) = route.Words();
            var hint = $"{char.ToUpperInvariant(help[0])}{help[1..]}.";
            return (true, LeptonException.Of(ProblemCodes.NeverFits, $"In {region}: {why}.", hint));
        }

        var bound = replica with { Groups = [group with { Template = group.Template with { Regions = [region] } }] };
        try
        {
            return (true, NeverFits.Of(await startCheck.AskAlone(bound, region, cancel)) is { } never
                ? new LeptonException(never.Problem with { Detail = $"In {region}: {never.Message}" })
                : null);
        }
        catch (LeptonException)
        {
            return (false, null);
        }
    }
}
