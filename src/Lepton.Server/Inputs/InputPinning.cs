using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Has a region look up objects and prefixes in its stores.</summary>
/// <exception cref="StoreUnavailableException">The region or the store does not answer.</exception>
internal delegate Task<PinAnswer> PinInRegion(
    RegionEndpoint region, TenantId team, PinRequest request, CancellationToken cancel);

/// <summary>Fixes at the submit which versions of which objects a job reads, and which regions can read them.</summary>
internal sealed class InputPinning(
    Caller caller,
    RegionDirectory directory,
    FleetPicture fleet,
    JobIntake intake,
    OutputPinning outputs,
    PinInRegion? pin)
{
    public static bool IsNeeded(JobSpec spec) => spec.Groups.Any(group => group.Template.NeedsRoutes);

    /// <returns>The spec with its splits expanded, and notes on what was found.</returns>
    /// <exception cref="LeptonException">An input cannot be used, or not be looked up now.</exception>
    public async Task<(JobSpec Spec, ImmutableArray<string> Notes)> Pin(
        Submission job, RegionId owner, CancellationToken cancel)
    {
        var (spec, isDryRun, earlier) = (job.Spec, job.IsDryRun, job.PinsFrom);
        if (!IsNeeded(spec)) return (spec, []);
        var wanted = spec.Groups.SelectMany(WantedBy).Distinct().ToList();
        var pins = earlier is null ? new InputPins() : InputPins.Of(earlier, intake.Read(earlier.Source, caller).Spec);
        await outputs.Pin(job, pins, cancel);
        var routing = new DataRouting(await fleet.OfLately(cancel));
        if (!routing.HasHeardAll) routing = new DataRouting(await fleet.Now(cancel));
        var open = wanted.Where(input => !pins.Has(input));
        var within = spec.Residency?.Regions.Select(region => region.Value).ToArray();
        foreach (var alike in open.GroupBy(input => (
            Lister: routing.Lister(spec, input.Uri, owner, directory.Self),
            Commit: HubPath.NamesCommit(ObjectUri.Parse(input.Uri)!.Value) ? input.Uri : null)).ToList())
        {
            // While the Hub is down, any region that has listed a commit before can answer.
            var (first, commit) = alike.Key;
            List<RegionId> listers = [first, .. commit is null ? [] : routing.Listers(spec, commit).Except([first])];
            var (lister, found) = await AskAny(listers, spec.Tenant, new([.. alike], isDryRun, within), cancel);
            foreach (var (input, answer) in alike.Zip(found)) pins.Add(input, answer, lister);
        }

        RequireRoom(spec, pins);
        var whole = wanted.Exists(input => input.IsSplit) ? intake.Expand(spec, pins.Splits) : spec;
        var groups = spec.Groups.Zip(whole.Groups, (read, group) =>
        {
            var inputs = group.Template.Inputs
                .Select(input => pins.Named[(input.Uri, input.Include)] with { Name = input.Name });
            group = group with { Template = group.Template with { Inputs = [.. inputs] } };
            var routes = routing.Routes(spec, group, [.. WantedBy(read).Select(input => input.Uri)]);
            return group with { Template = group.Template with { Routes = routes } };
        });
        spec = spec with { Groups = [.. groups] };
        return (spec, InputNotes.Of(spec, isDryRun ? routing : null));
    }

    public static IEnumerable<WantedInput> WantedBy(TaskGroup read) =>
    [
        .. read.Template.Inputs.OrEmpty().Where(input => ObjectUri.Parse(input.Uri) is not null)
            .Select(input => new WantedInput(input.Uri, IsSplit: false, input.Include)),
        .. read.Inputs.OrEmpty().Where(input => ObjectUri.Parse(input.Uri) is not null)
            .Select(input => new WantedInput(input.Uri, IsSplit: true)),
    ];

    public static LeptonException Refusal(string why, string hint) =>
        LeptonException.Of(ProblemCodes.InvalidSpec, $"inputs: {why}", hint);

    private static void RequireRoom(JobSpec read, InputPins pins)
    {
        var objects = read.Groups.SelectMany(WantedBy).Where(input => input.IsSplit)
            .SelectMany(input => pins.Splits[input.Uri]);
        var (count, bytes) = (0, 0L);
        foreach (var each in objects)
        {
            (count, bytes) = (count + 1, bytes + InputCalls.NameBytes(each.Uri, each.Version!));
            if (count <= InputCalls.ObjectsAtMost && bytes <= InputCalls.NameBytesAtMost) continue;
            var most = FormattableString.Invariant($"{InputCalls.ObjectsAtMost:N0} objects");
            throw Refusal(
                $"the job is split over more than {most}, or {InputCalls.NameBytesAtMost >> 20} MiB of their names.",
                "Submit several jobs, each over a longer prefix.");
        }
    }

    private async Task<(RegionId Lister, ImmutableArray<FoundInput> Found)> AskAny(
        List<RegionId> listers, TenantId team, PinRequest request, CancellationToken cancel)
    {
        try
        {
            return (listers[0], await Ask(listers[0], team, request, cancel));
        }
        catch (LeptonException silent) when (silent.Code == ProblemCodes.StoreUnavailable && listers.Count > 1)
        {
            return await AskAny(listers[1..], team, request, cancel);
        }
    }

    private async Task<ImmutableArray<FoundInput>> Ask(
        RegionId region, TenantId team, PinRequest request, CancellationToken cancel)
    {
        if (pin is null) throw Refusal("this server reads no stores.", "Submit the job to a silo.");
        try
        {
            var answer = await pin(directory.EndpointOf(region), team, request, cancel);
            return answer.Refusal is { } why
                ? throw Refusal(why, "Correct the input or the store, and submit again.")
                : answer.Inputs;
        }
        catch (Exception e) when (e is StoreUnavailableException or InvalidDataException)
        {
            throw LeptonException.Of(
                ProblemCodes.StoreUnavailable,
                $"inputs: {region} cannot look them up now. {e.Message}",
                "Submit again when it is back.",
                retryAfter: TimeSpan.FromSeconds(2),
                inner: e);
        }
    }
}
