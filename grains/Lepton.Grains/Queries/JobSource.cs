using Lepton.Contracts;
using Lepton.Model;
using Orleans;

namespace Lepton.Grains.Queries;

/// <summary>The rows and the live picture that a query reads: the region's own, or those of a stand-in here.</summary>
internal sealed record JobSource(IRegionStore Store, RegionId Owner, LivePicture Live)
{
    public static JobSource Of(JobId job, IRegionStore store, RegionId self, IGrainFactory grains) =>
        Of(job.IsBuddy() && job.Owner != self ? job.Owner : null, store, self, grains);

    /// <param name="apart">See <see cref="JobQuery.Apart"/>.</param>
    public static JobSource Of(RegionId? apart, IRegionStore store, RegionId self, IGrainFactory grains)
    {
        var owner = apart ?? self;
        var rows = apart is null ? store
            : owner == self ? new PlainRows(store, self)
            : new HeldRows(store, grains, self, owner, Epoch.None);
        return new(rows, owner, new LivePicture(grains, BuddyRoutes.At(self, Address.Of(owner)).Key));
    }

    /// <summary>A store without the buddy jobs of its region, for reading. Its rows of those may be outdated.</summary>
    private sealed class PlainRows(IRegionStore store, RegionId self) : IRegionStore
    {
        public ValueTask<StoredRecord?> Read(string key, CancellationToken cancel) => store.Read(key, cancel);

        public IAsyncEnumerable<StoredRecord> Scan(RowScan scan, CancellationToken cancel) =>
            store.Scan(scan, cancel).Where(IsPlain);

        public async ValueTask<RowPage> List(RowList list, CancellationToken cancel)
        {
            var page = await store.List(list, cancel);
            var (records, total) = (page.Records.Where(IsPlain).ToList(), page.Total);
            while (records.Count < list.Limit && page.Next is { } next)
            {
                var rest = list with { Limit = list.Limit - records.Count, After = next, WithoutTotal = true };
                records.AddRange((page = await store.List(rest, cancel)).Records.Where(IsPlain));
            }

            foreach (var prefix in list.WithoutTotal ? [] : BuddyJobs.Prefixes("job", self))
            {
                var (wide, narrow) = prefix.Length < list.Prefix.Length ? (prefix, list.Prefix) : (list.Prefix, prefix);
                if (!narrow.StartsWith(wide, StringComparison.Ordinal)) continue;
                total -= (await store.List(list with { Prefix = narrow, Limit = 1, After = null }, cancel)).Total;
            }

            return new RowPage(records, page.Next, total);
        }

        public ValueTask<long[]?> Write(IReadOnlyList<RowWrite> batch, CancellationToken cancel) =>
            throw new NotSupportedException();

        public IAsyncEnumerable<OwingRow> ScanOwing(long after, CancellationToken cancel) =>
            throw new NotSupportedException();

        public ValueTask<int> Purge(string prefix, DateTimeOffset endedBefore, int limit, CancellationToken cancel) =>
            throw new NotSupportedException();

        private static bool IsPlain(StoredRecord record) => BuddyJobs.HomeOfRow(record.Key) is null;
    }
}
