using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Grains.Queries;
using Lepton.Model;

namespace Lepton.Grains.Indexing;

/// <summary>Holds the index at the eldest silo, which writes all rows of jobs and tasks.</summary>
[AtHome]
[KeepAlive]
internal sealed class ListIndexGrain(
    IRegionStore store, RegionSettings settings, IClusterMembershipService members, TimeProvider time)
    : Grain, IListIndexGrain
{
    /// <summary>Jobs and tasks may each take this part of the silo's memory.</summary>
    private const int PartsOfMemory = 20;

    private readonly ChangeLog _changes = new();
    private IndexedLists? _lists;
    private MembershipVersion _silos;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (store is not IWriteFeed feed) return Task.CompletedTask;
        feed.Wrote += _changes.Note;
        var index = new ListIndex(store, _changes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / PartsOfMemory);
        _lists = new(index, store, settings.Region, new LivePicture(GrainFactory, settings.Region.Value).Ask);
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        (store as IWriteFeed)?.Wrote -= _changes.Note;
        return Task.CompletedTask;
    }

    public Task<JobPage?> Jobs(JobQuery query) => Ask(lists => lists.Jobs(query));

    public Task<TaskPage?> Tasks(TaskQuery query) => Ask(lists => lists.Tasks(query, time.GetUtcNow()));

    private async Task<T?> Ask<T>(Func<IndexedLists, Task<T?>> ask)
        where T : class
    {
        // A silo that was the eldest may have written until it was gone.
        var silos = members.CurrentSnapshot.Version;
        if (silos != _silos) _changes.Abandon();
        _silos = silos;
        return _lists is null ? null : await Task.Run(() => ask(_lists));
    }
}
