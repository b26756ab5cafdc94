using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Maps;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>Keeps the maps of a job, and stores each accepted range in the same write.</summary>
internal static class JobMaps
{
    /// <summary>Every reply follows a write, which an outdated activation cannot make.</summary>
    public static JobRow Exchange(
        JobRow row, JobProgress progress, ExchangeItems ask, CallId call, Moment now, Effects effects)
    {
        var (attempt, task) = (ask.Attempt, ask.Attempt.Task.Index);
        if (!progress.Has(task) || row.Spec.GroupOf(task) is not { Template.Map: not null } step)
        {
            effects.Reply(call, new Refused(RefusalCode.Invalid, $"Task {attempt.Task} is no worker of a map."));
            return row;
        }

        effects.SaveSide();
        if (ask.AllowsSegments && row is { MapsVersion: 0, EndedAt: null }) row = row with { MapsVersion = 1 };
        var map = MapState.In(row.Maps, step);
        var isLive = row.EndedAt is null && progress.MarkOf(task) == TaskMark.Open;
        if (!isLive || ItemLedger.Exchange(map, attempt, ask.Exchange) is not { } done)
        {
            effects.Reply(call, new Stale("attempt", attempt.Number, ItemLedger.WorkerOf(map, task).Attempt));
            return row;
        }

        foreach (var (i, range) in done.Accepted.Index())
        {
            var byNumber = new RangeRow(row.Job, step.First, map.Ranges + i, range, now.At);
            foreach (var kept in new[] { byNumber, byNumber.ByItem() })
            {
                effects.Carry(kept.Key, new StoredMachine(kept, []));
            }
        }

        // The region reads from the job's row which maps are over.
        if (done.Map.IsOver && !map.IsOver) effects.Save();
        var isTail = done.Reply.IsDrained && !done.Map.IsOver;
        effects.Reply(call, done.Reply with
        {
            TakesLines = row.MapsVersion > 0,
            MayRefill = isTail && done.Map.Workers.Any(
                worker => worker.Leases.Sum(lease => lease.Count) > Math.Max(1, step.Template.Map.Batch)),
            HasPeers = isTail && Enumerable.Range(step.First, step.Count)
                .Any(other => other != task && progress.MarkOf(other) == TaskMark.Open),
        });
        return With(row, ask.Exchange.Number == 0 ? done.Map : MapRate.Sampled(done.Map, now.At));
    }

    /// <summary>Takes back the items of a worker's attempts, up to this one or all.</summary>
    public static JobRow Release(JobRow row, int task, int? attempt, Effects effects)
    {
        if (row.EndedAt is not null || row.Spec.GroupOf(task) is not { Template.Map: not null } step) return row;
        var map = MapState.In(row.Maps, step);

        // An empty map ends at its first exchange. If it were stored now, only the region would see that it is over.
        if (map is { IsOver: true, Workers.IsEmpty: true }) return row;
        var released = ItemLedger.Release(map, task, attempt ?? ItemLedger.WorkerOf(map, task).Attempt);
        if (ReferenceEquals(released, map)) return row;
        effects.SaveSide();
        return With(row, released);
    }

    /// <summary>Stores how the publication of a map's results has ended. A task stores its own.</summary>
    public static JobRow Published(JobRow row, int task, Reply reply, Effects effects)
    {
        if (reply is not Publication over || row.Spec.GroupOf(task) is not { Template.Map: not null } step) return row;
        effects.Save();
        return With(row, MapState.In(row.Maps, step) with { Publication = over });
    }

    /// <summary>Whether a worker has taken part in its map, and will end by itself when its input is closed.</summary>
    public static bool IsWorking(JobRow row, int task) => row.Spec.GroupOf(task) is { Template.Map: not null } step
        && ItemLedger.WorkerOf(MapState.In(row.Maps, step), task) is { IsFenced: false, Exchanges: > 0 };

    public static Reply Read(JobRow row, ReadMap ask, DateTimeOffset now)
    {
        if (row.Spec.Groups.FirstOrDefault(group => group.Name == ask.Step) is not { Template.Map: not null } step)
        {
            return new Refused(RefusalCode.NotFound, $"Job {row.Job} has no map '{ask.Step}'.");
        }

        var map = MapState.In(row.Maps, step);
        var read = new MapRanges(CountsOf(row, map), map.IsOver || row.EndedAt is not null) { Accepted = map.Ranges };
        return read.Counts.Leased > 0 && MapRate.Of(map, now) is var (rate, end)
            ? read with { ItemsPerSecond = rate, EstimatedEnd = end }
            : read;
    }

    public static ImmutableArray<GroupProgress> WithCounts(JobRow row, ImmutableArray<GroupProgress> groups) =>
    [
        .. groups.Zip(row.Spec.Groups, (progress, step) => step.Template.Map is null
            ? progress
            : progress with { Map = CountsOf(row, MapState.In(row.Maps, step)) }),
    ];

    private static MapCounts CountsOf(JobRow row, MapState map) =>
        ItemLedger.CountsOf(row.EndedAt is null ? map : map with { Workers = [] });

    private static JobRow With(JobRow row, MapState map) => row with
    {
        Maps = row.Maps.OrEmpty().RemoveAll(other => other.Step == map.Step).Add(map),
        MapsVersion = row.MapsVersion > 0 ? row.MapsVersion + 1 : 0,
    };
}
