using System.Runtime.CompilerServices;
using Lepton.Model;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Contracts;

/// <summary>
/// The store of a home as its holder has it. The rows of buddy jobs are written by the mirror, so a write returns when
/// the buddy has them too.
/// </summary>
/// <param name="heldSince">The mirror refuses writes under any other holding.</param>
internal sealed class HeldRows(IRegionStore store, IGrainFactory grains, RegionId self, RegionId home, Epoch heldSince)
    : IRegionStore
{
    private readonly string _prefix = BuddyJobs.PrefixAt(self, home);

    public async ValueTask<StoredRecord?> Read(string key, CancellationToken cancel) =>
        await store.Read(_prefix + key, cancel) is { } record ? AtHome(record) : null;

    public ValueTask<long> ReadETag(string key, CancellationToken cancel) => store.ReadETag(_prefix + key, cancel);

    /// <exception cref="RowsRefusedException">This region does not hold the rows, or may not copy them.</exception>
    public async ValueTask<long[]?> Write(IReadOnlyList<RowWrite> batch, CancellationToken cancel)
    {
        if (batch.All(write => BuddyJobs.HomeOfRow(write.Key) != home))
        {
            return await store.Write([.. batch.Select(write => write with { Key = _prefix + write.Key })], cancel);
        }

        var keep = new KeepRows(heldSince, [.. batch.Select(w => new KeptRow(w.Key, w.ExpectedETag, w.Value))]);
        return await Mirror(grains, home, keep).WaitAsync(cancel) switch
        {
            RowsKept kept => [.. kept.ETags],
            Stale => null,
            Refused { Code: not RefusalCode.StoreUnavailable } refused => throw new RowsRefusedException(refused),
            var other => throw new StoreUnavailableException(
                (other as Refused)?.Text ?? $"The copy of the buddy jobs of {home} takes no rows now.", unknown: true),
        };
    }

    /// <summary>Asks the mirror of this silo's region. A failure of the call is <see cref="Unanswered"/>.</summary>
    public static async Task<Reply> Mirror(IGrainFactory grains, RegionId home, Message message)
    {
        try
        {
            return await grains.GetGrain<IMirrorGrain>(home.Value).Ask(message);
        }
        catch (Exception e) when (e is TimeoutException or OrleansException or StoreUnavailableException)
        {
            return new Unanswered(e.Message);
        }
    }

    public IAsyncEnumerable<StoredRecord> Scan(RowScan scan, CancellationToken cancel) =>
        store.Scan(scan with { Prefix = BuddyJobs.At(_prefix, scan.Prefix) }, cancel).Select(AtHome);

    public async ValueTask<RowPage> List(RowList list, CancellationToken cancel)
    {
        var page = await store.List(list with { Prefix = _prefix + list.Prefix }, cancel);
        return page with { Records = [.. page.Records.Select(AtHome)] };
    }

    public async IAsyncEnumerable<OwingRow> ScanOwing(long after, [EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var row in store.ScanOwing(after, cancel))
        {
            if (row.Key.StartsWith(_prefix, StringComparison.Ordinal))
            {
                yield return row with { Key = row.Key[_prefix.Length..] };
            }
        }
    }

    /// <summary>The rows are deleted one by one, so that the buddy deletes the same.</summary>
    public async ValueTask<int> Purge(string prefix, DateTimeOffset endedBefore, int limit, CancellationToken cancel)
    {
        var over = await Scan(new RowScan(prefix, false), cancel)
            .Where(r => r.Value is { Row.Index.Live: false, Owed.IsDefaultOrEmpty: true })
            .Where(r => r.Value.Row.Index.Time < endedBefore)
            .Take(limit)
            .Select(r => new RowWrite(r.Key, r.ETag, null))
            .ToListAsync(cancel);
        return over.Count > 0 && await Write(over, cancel) is not null ? over.Count : 0;
    }

    private StoredRecord AtHome(StoredRecord record) =>
        _prefix.Length == 0 || record.Value.Row is MirrorRow
            ? record
            : record with { Key = record.Key[_prefix.Length..] };
}

/// <summary>A mirror has refused rows for a reason that their writer's callers should hear.</summary>
internal sealed class RowsRefusedException(Refused refused) : Exception(refused.Text)
{
    public Refused Refused => refused;
}
