using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Puts the timeline together. Each holder reports its own jobs, wherever they ran.</summary>
internal sealed class TimelineTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    FleetPicture fleet,
    PeerAsker peers,
    OwnGrains ownGrains,
    ListSources sources,
    JobFinder finder)
{
    /// <summary>The reservations of so many jobs without attempts are shown. Each job must be asked.</summary>
    private const int MostWaitingJobs = 200;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);

    public async Task<FleetTimeline> GetTimelineAsync(DateTimeOffset from, string? owner, CancellationToken cancel)
    {
        if (from >= time.GetUtcNow())
        {
            throw LeptonException.Of(ProblemCodes.BadParameter, $"{from:u} is not in the past.", "Write since=1h.");
        }

        var all = await sources.Of(owner);
        if (owner is not null && all is [var only]) return await Of(only, from, cancel);
        var regions = owner is null ? fleet.Now(cancel) : null;
        var (parts, missing) = await fleet.OfAll(all, source => Of(source, from, cancel));
        var holds = (regions is null ? [] : await regions).SelectMany(one => one.View?.Holds.OrEmpty() ?? []).ToList();
        var jobs = parts.SelectMany(part => part.Jobs).DistinctBy(job => job.Id).ToDictionary(job => job.Id);
        var waiting = holds.Select(hold => hold.Owner.Job).Distinct().Where(job => !jobs.ContainsKey($"{job}"));
        var found = await Task.WhenAll(waiting.Take(MostWaitingJobs).Select(job => Visible(job, cancel)));
        foreach (var job in found.OfType<TimelineJob>()) jobs[job.Id] = job;
        return new()
        {
            From = from,
            To = time.GetUtcNow(),
            Jobs = [.. jobs.Values],
            Attempts = [.. parts.SelectMany(part => part.Attempts)],
            Reservations = [.. holds.Select(Of).Where(one => jobs.ContainsKey(one.Job))],
            Truncated = parts.Exists(part => part.Truncated),
            Missing = missing,
        };
    }

    /// <summary>Null if the job is another team's, or cannot be asked.</summary>
    private async Task<TimelineJob?> Visible(JobId id, CancellationToken cancel)
    {
        try
        {
            var spec = (await finder.Describe(id, cancel)).Spec;
            return Of(new JobHeading(id, spec.Name, spec.Tenant, spec.Queue));
        }
        catch (LeptonException)
        {
            return null;
        }
    }

    private async Task<FleetTimeline> Of(ListSource source, DateTimeOffset from, CancellationToken cancel)
    {
        if (source.At != directory.Self) return await OfPeer(source, from, cancel);
        var query = new SpentQuery
        {
            From = from, To = time.GetUtcNow(), Team = caller.ShownTeam(), Apart = source.Apart,
        };
        var runs = await ownGrains.Read(grains => grains.GetGrain<ITimelineGrain>(0).Read(query));
        return new()
        {
            From = from,
            To = query.To,
            Jobs = [.. runs.Jobs.Select(Of)],
            Attempts = [.. runs.Attempts.Select(Of)],
            Reservations = [],
            Truncated = !runs.IsWhole,
        };
    }

    private Task<FleetTimeline> OfPeer(ListSource source, DateTimeOffset from, CancellationToken cancel) =>
        peers.Ask(source.At, (peer, c) => peer.GetTimelineAsync(from, source.Filter, c), cancel, s_patience);

    private static TimelineJob Of(JobHeading job) =>
        new() { Id = $"{job.Job}", Name = job.Name, Team = job.Team.Value, Queue = job.Queue };

    private static TimelineReservation Of(HoldView hold) => new()
    {
        Job = $"{hold.Owner.Job}", Node = $"{hold.Node}", Devices = hold.Devices, ExpectedStart = hold.Start,
    };

    private static TimelineAttempt Of(NodeRun run) => new()
    {
        Job = $"{run.Task.Job}",
        Task = run.Task.Index,
        Node = $"{run.Node}",
        Devices = run.Devices,
        StartedAt = run.StartedAt,
        EndedAt = run.EndedAt,
        End = run.End?.ToString(),
    };
}
