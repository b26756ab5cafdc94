using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Grains.Queries;
using Lepton.Model;
using Orleans.Concurrency;
using Orleans.Serialization;

namespace Lepton.Grains.Storage;

/// <summary>Holds the counts of storage at the eldest silo, which writes all rows of jobs.</summary>
[AtHome]
[KeepAlive]
[Reentrant]
internal sealed class StorageGrain(
    IRegionStore store,
    RegionSettings settings,
    HostServices host,
    IClusterMembershipService members,
    Serializer serializer,
    TimeProvider time) : Grain, IStorageGrain
{
    /// <summary>Orleans reports calls that take longer than 5 s.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(4);

    /// <summary>By the home whose jobs are listed apart; the region's own list has no name.</summary>
    private readonly ConcurrentDictionary<string, StorageCounter> _counters = new(StringComparer.Ordinal);

    private MembershipVersion? _silos;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        (store as IWriteFeed)?.Wrote += Note;
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        (store as IWriteFeed)?.Wrote -= Note;
        foreach (var counter in _counters.Values) counter.Dispose();
        return Task.CompletedTask;
    }

    public Task Follow()
    {
        CounterOf(null);
        return Task.CompletedTask;
    }

    public async Task<StoredSums?> Read(RegionId? apart, TenantId? team)
    {
        // A silo that was the eldest may have written until it was gone.
        var silos = members.CurrentSnapshot.Version;
        foreach (var known in silos == _silos ? [] : _counters.Values) known.Doubt();
        _silos = silos;
        var count = CounterOf(apart).Count();
        if (!await TaskWait.EndsWithin(count, s_longestWait, time)) return null;
        var sums = await count;
        return team is null
            ? sums
            : new(sums.Users.RemoveAll(one => one.Team != team), sums.Jobs.RemoveAll(one => one.Team != team));
    }

    private StorageCounter CounterOf(RegionId? apart) => _counters.GetOrAdd(apart?.Value ?? "", _ => NewCounter(apart));

    private StorageCounter NewCounter(RegionId? apart)
    {
        var rows = JobSource.Of(apart, store, settings.Region, GrainFactory).Store;
        var count = new StorageCount(rows, new JobSizes(rows, settings.Region, host.StoredFiles), time);
        var file = apart is null && host.StoredFiles is { } files ? new SumsFile(files.SumsFile, serializer) : null;
        return new(count, file, time);
    }

    private void Note(IReadOnlyList<RowWrite> batch)
    {
        foreach (var (_, counter) in _counters) counter.Note(batch);
    }
}
