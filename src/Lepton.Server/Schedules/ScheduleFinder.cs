using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>The schedules of the regions that have answered.</summary>
internal sealed record FoundSchedules(ImmutableArray<ScheduleRow> Rows, ImmutableArray<MissingRegion> Missing)
{
    /// <summary>Returns null only if no region has a schedule of this name.</summary>
    public JobId? Named(string name) => Rows.Where(row => row.Spec.Name == name).Select(row => row.Id).ToList() switch
    {
        [var only] => only,
        [] when Missing.IsEmpty => null,
        [] => throw LeptonException.Of(
            ProblemCodes.RegionUnreachable,
            $"Region {Missing[0].Region} does not answer, and may have a schedule '{name}'.",
            $"Try again when {Missing[0].Region} is back, or has been removed from the fleet."),
        var several => throw LeptonException.Of(
            ProblemCodes.AmbiguousId,
            $"{several.Count} schedules are named '{name}': {string.Join(", ", several)}.",
            "Keep one, and remove the others by their ids."),
    };
}

/// <summary>Finds schedules in all regions, also those that a buddy has taken over.</summary>
internal sealed class ScheduleFinder(Caller caller, MachineAsker asker, FleetPicture fleet)
{
    /// <param name="team">Null: all teams.</param>
    public async Task<FoundSchedules> List(TenantId? team, CancellationToken cancel)
    {
        var lists = (await fleet.OfLately(cancel)).Select(one => ScheduleIds.ListOf(one.Region, withBuddy: false))
            .Concat((await asker.Holdings()).Select(holding => ScheduleIds.ListOf(holding.Home, withBuddy: true)));
        var parts = await Task.WhenAll(lists.Select(list => Ask(list, team, cancel)));
        return new(
            [.. parts.SelectMany(part => part.Rows)],
            [.. parts.SelectMany(part => part.Missing).DistinctBy(missing => missing.Region)]);
    }

    /// <summary>Finds a schedule by its name or id, if the caller may see it.</summary>
    public async Task<ScheduleRow> Find(string name, string? team, CancellationToken cancel)
    {
        var of = TeamChoice.Of(caller, team);
        var found = JobId.TryParse(name, out var given) && given.Key.Length == BuddyJobs.KeyLength
            ? given
            : (await List(of, cancel)).Named(name);
        return found is { } id && await Read(id, cancel) is { Index.Live: true } row && caller.Sees(row.Spec.Tenant)
            ? row
            : throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"Team {of} has no schedule '{name}'.",
                "List them with `lepton schedules`. For that of another team, add --team.");
    }

    public async Task<ScheduleRow?> Read(JobId id, CancellationToken cancel) =>
        (await asker.Ask<ScheduleDescription>(ScheduleIds.AddressOf(id), new DescribeSchedule(), cancel)).Row;

    private async Task<FoundSchedules> Ask(Address list, TenantId? team, CancellationToken cancel)
    {
        try
        {
            return new((await asker.Ask<SchedulesListed>(list, new ListSchedules(team), cancel)).Rows, []);
        }
        catch (LeptonException e) when (ProblemCodes.IsTransient(e.Code))
        {
            return new([], [fleet.Missing(list.Region, e.Message)]);
        }
    }
}
