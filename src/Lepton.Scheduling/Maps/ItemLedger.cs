using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Maps;

/// <summary>Decides which worker has which items of a map, and accepts one result for each item.</summary>
/// <remarks>Cost: O(workers + returned ranges) for each exchange, whatever the number of items.</remarks>
internal static class ItemLedger
{
    /// <summary>A program that has died at so many items, and answered none, dies at every item.</summary>
    public const int FatalAtMost = 16;

    private const int LeasesAtMost = 2, ErrorLength = 500;

    /// <summary>Null if the attempt is fenced, or finishes items that it does not hold.</summary>
    public static Exchanged? Exchange(MapState map, AttemptId attempt, ItemExchange ask)
    {
        var known = WorkerOf(map, attempt.Task.Index);
        if (known.Attempt > attempt.Number || (known.Attempt == attempt.Number && known.IsFenced)) return null;
        if (known.Attempt < attempt.Number)
        {
            map = Release(map, known.Task, known.Attempt);
            known = new(known.Task, attempt.Number);
        }

        if (ask.Number <= known.Exchanges) return new(map, [], Leases(map, known));
        var worker = known with { Exchanges = ask.Number };
        foreach (var range in ask.Finished)
        {
            if (Without(worker.Leases, range) is not { } left) return null;
            worker = worker with { Leases = left };
        }

        if (ask.Suspect is { } suspect)
        {
            worker = worker with { Leases = [.. worker.Leases.SelectMany(lease => Marked(lease, suspect))] };
        }

        map = Counted(With(map, worker), ask);
        if (!map.IsOver && WhyAborted(map, ask) is { } why) map = map with { Aborted = why };
        if (map.Aborted is not null) return new(ReleaseAll(map), ask.Finished, new([], IsDrained: true));
        while (worker.Leases.Length < Math.Min(ask.Leases, LeasesAtMost) && !IsDrained(map) && map.Items is not null)
        {
            (map, var lease) = Lease(map, ask);
            map = With(map, worker = worker with { Leases = worker.Leases.Add(lease) });
        }

        return new(map, ask.Finished, Leases(map, worker));
    }

    /// <summary>Fences the attempts of a worker up to this one, and takes its items back.</summary>
    public static MapState Release(MapState map, int task, int attempt)
    {
        var worker = WorkerOf(map, task);
        if (worker.Attempt > attempt || (worker.Attempt == attempt && worker.IsFenced)) return map;
        map = map with { Returned = [.. map.Returned.Concat(worker.Leases).OrderBy(range => range.First)] };
        return With(map, new(task, attempt) { IsFenced = true });
    }

    public static MapState ReleaseAll(MapState map) =>
        map.Workers.Aggregate(map, (left, worker) => Release(left, worker.Task, worker.Attempt));

    public static MapWorkerState WorkerOf(MapState map, int task) =>
        IndexOf(map, task) is >= 0 and var at ? map.Workers[at] : new(task, 0) { IsFenced = true };

    public static MapCounts CountsOf(MapState map) => new(map.Items?.Total, map.Succeeded, map.Failed)
    {
        Leased = map.Workers.Sum(worker => worker.Leases.Sum(lease => lease.Count)),
        FirstError = map.FirstError,
        SkippedRows = map.Items?.SkippedRows ?? 0,
    };

    private static ItemLeases Leases(MapState map, MapWorkerState worker) => new(worker.Leases, IsDrained(map));

    private static bool IsDrained(MapState map) =>
        map.IsOver || (map.Returned.IsEmpty && map.Cursor == map.Items?.Total);

    private static MapState With(MapState map, MapWorkerState worker) => IndexOf(map, worker.Task) is >= 0 and var at
        ? map with { Workers = map.Workers.SetItem(at, worker) }
        : map with { Workers = map.Workers.Add(worker) };

    private static int IndexOf(MapState map, int task)
    {
        var at = map.Workers.Length - 1;
        while (at >= 0 && map.Workers[at].Task != task) at--;
        return at;
    }

    /// <summary>Null if no lease begins with the range.</summary>
    private static ImmutableArray<ItemRange>? Without(ImmutableArray<ItemRange> leases, RangeResults range)
    {
        var lease = leases.FirstOrDefault(held => held.First == range.First);
        if (range.Count < 1 || range.Count > lease.Count) return null;
        var rest = lease with { First = lease.First + range.Count, Count = lease.Count - range.Count };
        return rest.Count == 0 ? leases.Remove(lease) : leases.Replace(lease, rest);
    }

    private static IEnumerable<ItemRange> Marked(ItemRange lease, ItemRange suspect)
    {
        var (from, to) = (Math.Clamp(suspect.First, lease.First, lease.End), Math.Min(suspect.End, lease.End));
        ItemRange[] parts = to <= from ? [lease] :
        [
            lease with { Count = from - lease.First },
            new(from, to - from, IsSuspect: true),
            lease with { First = to, Count = lease.End - to },
        ];
        return parts.Where(part => part.Count > 0);
    }

    private static MapState Counted(MapState map, ItemExchange ask)
    {
        var failed = ask.Finished.Sum(range => range.Failed.Length);
        return map with
        {
            Items = map.Items ?? ask.Items,
            Ranges = map.Ranges + ask.Finished.Length,
            Succeeded = map.Succeeded + ask.Finished.Sum(range => range.Count) - failed,
            Failed = map.Failed + failed,
            Fatal = map.Fatal + (ask.IsFatal ? 1 : 0),
            FirstError = map.FirstError ?? Short(ask.FirstError),
        };
    }

    private static string? WhyAborted(MapState map, ItemExchange ask) =>
        Short(ask.Fault)
        ?? (ask.Items is var (total, digest) && (total, digest) != (map.Items?.Total, map.Items?.Digest)
            ? "the items are not the same as when the map began. Submit it as a new job."
            : map.Failed > MapSpec.FailuresAtMost
            ? $"the map was stopped because more than {MapSpec.FailuresAtMost} items failed; {map.FirstError}"
            : map is { Succeeded: 0, Fatal: >= FatalAtMost }
            ? $"the map was stopped because its first {map.Fatal} items killed their workers; {map.FirstError}"
            : null);

    private static string? Short(string? text) => text?.Length > ErrorLength ? text[..ErrorLength] + "..." : text;

    /// <summary>Leases shrink towards the end, so that the workers finish together.</summary>
    private static (MapState Map, ItemRange Lease) Lease(MapState map, ItemExchange ask)
    {
        var fresh = new ItemRange(map.Cursor, map.Items!.Total - map.Cursor);
        var left = fresh.Count + map.Returned.Sum(range => range.Count);
        var share = left / (2 * Math.Max(2, map.Workers.Count(worker => !worker.IsFenced)));
        var least = Math.Max(1, ask.LeastItems);
        var size = Math.Max(1, Math.Min(share, ask.MostItems) / least) * least;
        var next = map.Returned.IsEmpty ? fresh : map.Returned[0];
        var lease = next with { Count = Math.Min(size, next.Count) };
        if (map.Returned.IsEmpty) return (map with { Cursor = lease.End }, lease);
        var rest = next with { First = lease.End, Count = next.End - lease.End };
        var returned = rest.Count == 0 ? map.Returned.RemoveAt(0) : map.Returned.SetItem(0, rest);
        return (map with { Returned = returned }, lease);
    }

    /// <param name="Accepted">The ranges that this exchange has accepted, which are the map's newest.</param>
    internal sealed record Exchanged(MapState Map, ImmutableArray<RangeResults> Accepted, ItemLeases Reply);
}
