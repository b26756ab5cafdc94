using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Specs;
using Region = Lepton.Client.Wire.RegionSettingsDetail;

namespace Lepton.Server;

/// <summary>Shows and changes the settings that all regions share.</summary>
internal sealed class FleetSettingsTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    RecordExchange records,
    PeerAsker peers,
    SettingsTopic regionTopic,
    FleetPicture picture,
    IFleetSettings? followed)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(15);

    private IFleetSettings Own => !caller.IsOperator
        ? throw LeptonException.Of(
            ProblemCodes.NotAllowed, $"{caller.Name} may not use the settings of the fleet.", "Ask an admin.")
        : followed ?? throw Conflict(
            $"The settings of {directory.Self} cannot change while it runs.", "Change them where its silo is started.");

    public async Task<FleetSettings> Get(string? name, CancellationToken cancel)
    {
        _ = Own;
        var fleet = await records.Exchange(cancel);
        var (version, history) = (
            name is null ? fleet.Record.Head : Find(fleet.Record, name), SettingsDraft.History(fleet.Record));
        return new()
        {
            Version = history.FirstOrDefault(one => one.Id == version?.Id),
            File = version is null ? null : FleetFile.Of(version.Sections).ToYaml(),
            History = history,
            Regions = [.. (await Standings(fleet, cancel)).Select(region => region with { File = null })],
        };
    }

    public async Task<Region> GetRegion(string name, CancellationToken cancel)
    {
        var (own, region) = (Own, directory.RegionNamed(name));
        if (region != directory.Self)
        {
            return await peers.Ask(region, (peer, c) => peer.GetRegionSettingsAsync(name, c), cancel);
        }

        var record = await records.Read(cancel);
        var (deviations, sections) = own.Follow(record);
        return new()
        {
            Region = region.Value,
            State = deviations.Any() ? Region.Behind : Region.Current,
            Version = record.Head?.Number,
            Reasons = [.. deviations],
            OwnSections = [.. sections],
            File = own.InForce.ToYaml(),
        };
    }

    public async Task<FleetSettingsChange> Diff(FleetSettingsRequest request, CancellationToken cancel)
    {
        if (request.Region is null)
        {
            var (fleet, whole, planned) = await Plan(request, cancel);
            return SettingsConsent.Lacking(request, whole, fleet.Record.Head, planned.Regions) is var (what, hint)
                ? planned with { Warnings = [.. planned.Warnings, $"{what} {hint}"] }
                : planned;
        }

        var (own, region) = (Own, directory.RegionNamed(request.Region));
        if (region != directory.Self)
        {
            return await peers.Ask(region, (peer, c) => peer.DiffFleetSettingsAsync(request, c), cancel, s_patience);
        }

        var (standing, record) = (await GetRegion(region.Value, cancel), await records.Read(cancel));
        var draft = Draft(request, record);
        var version = record.Next(draft.Sections, time.GetUtcNow(), caller.Name, region);
        var (change, next) = Valid(() => own.Read(record.Merge([version])));
        var warnings = await regionTopic.Warnings(next, cancel);
        if (!change.Changes.IsEmpty) await regionTopic.Try(next, cancel);
        standing = standing with
        {
            File = null,
            Changes = change.Changes,
            Warnings = warnings ?? [],
            Weakening = own.Weakening(record.Merge([version])),
        };
        return Change(record, draft, [standing]);
    }

    /// <param name="basedOn">The id of the version of which the request is an edit; null if it is none.</param>
    public async Task<FleetSettingsChange> Apply(
        FleetSettingsRequest request, string? basedOn, CancellationToken cancel)
    {
        if (request.Region is not null) throw BadRequest("region goes with a diff only.", "Leave it out.");
        var (fleet, draft, change) = await Plan(request, cancel);
        if (basedOn is not null && fleet.Record.Head?.Id != basedOn)
        {
            throw Conflict("The fleet's settings were changed at the same time.", "Repeat the command.");
        }

        if (request.Adopt && change.Regions.FirstOrDefault(region => !region.Changes.IsEmpty) is { } other)
        {
            throw Conflict(
                $"The regions disagree on what they must share: {other.Changes[0].Field} is another in {other.Region}.",
                "Write `lepton settings adopt --dry-run` to a file, correct it, and apply that.");
        }

        if (SettingsConsent.Lacking(request, draft, fleet.Record.Head, change.Regions) is var (what, hint))
        {
            throw Conflict($"{what} Nothing was changed.", hint);
        }

        if (!change.Differs) return change;
        var version = fleet.Record.Next(draft.Sections, time.GetUtcNow(), caller.Name, directory.Self, draft.Note);
        var isNew = IsNew(fleet.Record, draft) || change.Regions.Any(one => !one.Changes.IsEmpty);
        if (isNew) await records.Add(version, cancel);
        fleet = await records.Exchange(cancel);
        if (isNew && fleet.Record.Line.All(one => one.Id != version.Id) && fleet.Record.Head is { } winner)
        {
            throw Conflict(
                $"{winner.By} has applied other settings in {winner.Region} at the same time, and those are in force.",
                $"Look at the difference again. Yours are kept as {version.Id} in `lepton settings history`.");
        }

        var regions =
            from now in await Standings(fleet, cancel)
            let planned = change.Regions.FirstOrDefault(one => one.Region == now.Region) ?? now
            select now with { File = null, Changes = planned.Changes, Warnings = planned.Warnings };
        picture.Expire();
        return change with
        {
            Version = fleet.Record.Head?.Number,
            Regions = [.. regions],
            Warnings = [.. change.Warnings.Union(Conflicts(fleet.Record))],
        };
    }

    private static bool IsNew(SettingsRecord record, SettingsDraft draft) =>
        record.Conflicts.Any() || !SettingsDraft.Changed(record.Head, draft.Sections).IsEmpty;

    private static IEnumerable<string> Conflicts(SettingsRecord record) => record.Conflicts.Select(lost =>
        $"What {lost.By} applied in {lost.Region} has lost against a concurrent version. "
        + $"To see it: lepton settings show {lost.Id}");

    private static SettingsVersion Find(SettingsRecord record, string name) => record.Find(name)
        ?? throw LeptonException.Of(
            ProblemCodes.NotFound, $"There is no version '{name}'.", "Use `lepton settings history` to see them.");

    private static T Valid<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidDataException wrong)
        {
            throw SettingsTopic.Invalid(wrong, "The fleet's file");
        }
    }

    private static LeptonException Conflict(string what, string hint) =>
        LeptonException.Of(ProblemCodes.Conflict, what, hint);

    private static LeptonException BadRequest(string what, string hint) =>
        LeptonException.Of(ProblemCodes.BadParameter, what, hint);

    private static Region Behind(RegionId region, params ImmutableArray<string> reasons) =>
        new() { Region = region.Value, State = Region.Behind, Reasons = reasons };

    private FleetSettingsChange Change(SettingsRecord record, SettingsDraft draft, ImmutableArray<Region> regions)
    {
        var file = FleetFile.Of(draft.Sections);
        var unknown = file.Regions.Except(directory.Regions.Select(region => region.Region.Value));
        return new()
        {
            Differs = IsNew(record, draft) || regions.Any(region => !region.Changes.IsEmpty),
            Version = record.Head?.Number,
            File = file.ToYaml(),
            Sections = SettingsDraft.Changed(record.Head, draft.Sections),
            Regions = regions,
            Warnings =
            [
                .. Conflicts(record),
                .. unknown.Select(name => $"regions.{name} applies only once a region of that name has joined."),
                .. draft.LeftOut.Select(name => $"Each region keeps its own {name}, because they spell out "
                    + "credentials. To share them, write env:NAME."),
            ],
        };
    }

    /// <summary>Has every region that answers check a request. It throws if one of them refuses.</summary>
    private async Task<(ExchangedRecord Fleet, SettingsDraft Draft, FleetSettingsChange Change)> Plan(
        FleetSettingsRequest request, CancellationToken cancel)
    {
        _ = Own;
        var fleet = await records.Exchange(cancel);
        var draft = request is { Adopt: true, File: null, RollBackTo: null }
            ? await Adopt(fleet, cancel)
            : Draft(request, fleet.Record);
        if (request.Adopt) request = new() { File = FleetFile.Of(draft.Sections).ToYaml() };
        var regions = await Each(
            fleet,
            async region => (await Diff(request with { Region = region.Value, Confirm = null }, cancel)).Regions[0]);
        return (fleet, draft, Change(fleet.Record, draft, regions));
    }

    private SettingsDraft Draft(FleetSettingsRequest request, SettingsRecord record) => request switch
    {
        { Adopt: false, File: null, RollBackTo: { } name, Merge: false } => SettingsDraft.RollBack(Find(record, name)),
        { Adopt: false, File: { } text, RollBackTo: null } => Valid(() =>
        {
            var file = FleetFile.Parse(text);
            if (!request.Merge) file.RequireReferences();
            Own.Check(file);
            return request.Merge ? SettingsDraft.Merge(record.Head, file) : SettingsDraft.Replace(record.Head, file);
        }),
        _ => throw BadRequest("The request names no settings, or several.", "Give one of file, rollBackTo and adopt."),
    };

    private async Task<SettingsDraft> Adopt(ExchangedRecord fleet, CancellationToken cancel)
    {
        var regions = await Standings(fleet, cancel);
        if (regions.FirstOrDefault(region => region.File is null) is { } missing)
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"The settings of {missing.Region} cannot be read, so they cannot be adopted.",
                "Start that region. Or write the fleet's file yourself, and apply it.");
        }

        var files = regions.OrderBy(one => one.Region, StringComparer.Ordinal)
            .Select(one => (one.Region, FleetFile.Parse(one.File!)));
        var shared = SettingsDraft.Merge(fleet.Record.Head, FleetAdoption.Of([.. files]));
        var draft = SettingsDraft.Replace(fleet.Record.Head, FleetFile.Of(shared.Sections));
        return draft with { Note = "adopted from the regions", LeftOut = shared.LeftOut };
    }

    private Task<ImmutableArray<Region>> Standings(ExchangedRecord fleet, CancellationToken cancel) =>
        Each(fleet, region => GetRegion(region.Value, cancel));

    private async Task<ImmutableArray<Region>> Each(ExchangedRecord fleet, Func<RegionId, Task<Region>> ask)
    {
        return [.. await Task.WhenAll(directory.Regions.Select(endpoint => One(endpoint.Region)).ToList())];

        async Task<Region> One(RegionId region)
        {
            try
            {
                if (fleet.Unconfirmed.Contains(region) && fleet.Record.Head is { Number: var number })
                {
                    return Behind(region, $"It does not answer, and has not confirmed version {number}.");
                }

                return fleet.Silent.Contains(region) ? Silent("It does not answer.") : await ask(region);
            }
            catch (LeptonException silent) when (region != directory.Self && silent.Problem.Status is >= 500 or 429)
            {
                return Silent(silent.Message);
            }
            catch (LeptonException refused) when (refused.Code is ProblemCodes.InvalidSpec or ProblemCodes.Conflict)
            {
                throw LeptonException.Of(
                    refused.Code,
                    $"{region} refuses these settings, so nothing was changed. {refused.Message}",
                    refused.Problem.Hint,
                    errors: refused.Problem.Errors,
                    inner: refused);
            }

            Region Silent(string why) => new() { Region = region.Value, State = Region.Unreachable, Reasons = [why] };
        }
    }
}
