using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Services;

/// <summary>Finds the regions that know services, and those that are to run one.</summary>
internal sealed class ServiceRegions(RegionDirectory directory, FleetPicture fleet, StartCheck startCheck)
{
    /// <summary>
    /// Returns the regions that can be spoken to, this one first. An older silo could not read a message.
    /// </summary>
    public async Task<List<RegionId>> Able(CancellationToken cancel) =>
    [
        directory.Self,
        .. from answer in await fleet.OfLately(cancel)
           where answer.Region != directory.Self
           where answer.Last is { } summary && Abilities.OfSilo(summary).Contains(Ability.Service)
           select answer.Region,
    ];

    /// <summary>Returns the regions whose silo is known to be of a release without services.</summary>
    public async Task<List<RegionId>> Older(CancellationToken cancel) =>
    [
        .. from answer in await fleet.OfLately(cancel)
           where answer.Region != directory.Self
           where answer.Last is { } summary && !Abilities.OfSilo(summary).Contains(Ability.Service)
           select answer.Region,
    ];

    /// <summary>Every region stores and applies a definition, so each must know all of it.</summary>
    /// <exception cref="LeptonException">A silo is too old, or a region of the service lacks its webhook.</exception>
    public async Task RequireSupport(ServiceDefinition before, ServiceDefinition next, CancellationToken cancel)
    {
        if (next.Find(next.Current) is not { Spec: var spec }) return;
        var needs = TaskNeeds.OfSilo(spec.Groups[0].Template)
            .RemoveAll(need => need is not (Ability.ServiceProbe or Ability.JobOutputs));
        if (next.IsStopped || next.Rules.NeedsAbility) needs = needs.Add(Ability.ServiceRules);
        if (next.Rules.Callers?.Paths is not null) needs = needs.Add(Ability.ServicePaths);
        if (next.Rules.FleetMax is not null) needs = needs.Add(Ability.ServiceFleetMax);
        var isSame = before.Rules.Notify == next.Rules.Notify && before.Regions.SequenceEqual(next.Regions);
        foreach (var answer in await fleet.OfLately(cancel))
        {
            if (answer.Last is { } summary && Abilities.OfSilo(summary) is var known && known.Contains(Ability.Service)
                && Abilities.Lacking(known, needs) is [var need, ..]) throw OwnerCheck.TooOld(answer.Region, need);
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
        var (template, older) = (replica.Groups[0].Template, await Older(cancel));
        foreach (var region in template.Regions)
        {
            if (replica.Residency is { } residency && !residency.Allows(region))
            {
                throw LeptonException.Of(
                    ProblemCodes.InvalidSpec,
                    $"placement.regions names {region}, and the service may be in {residency}.",
                    "Remove the region, or widen placement.residency.");
            }

            if (older.Contains(region)) throw OwnerCheck.TooOld(region, Ability.Service);
        }

        var isNamed = !template.Regions.IsEmpty;
        var asked = isNamed ? [.. template.Regions] : directory.RegionIds()
            .Where(region => replica.Residency?.Allows(region) != false && !template.Avoid.Contains(region.Value))
            .Where(region => !older.Contains(region) || before.Contains(region))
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
