using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Grains.Queries;
using Lepton.Model;

namespace Lepton.Grains.Indexing;

/// <summary>
/// Holds an index at the eldest silo, which writes all rows of jobs and tasks. Those of recent jobs answer most
/// lists. That of all jobs is built only for a search or an order that needs it.
/// </summary>
[AtHome]
[KeepAlive]
internal sealed class ListIndexGrain(
    IRegionStore store, RegionSettings settings, IClusterMembershipService members, TimeProvider time)
    : Grain, IListIndexGrain
{
    public const long LastSubmitted = 0, LastEnded = 1, Whole = 2;

    /// <summary>Jobs and tasks may each take this part of the silo's memory.</summary>
    private const int PartsOfMemory = 20;

    private readonly ChangeLog _changes = new();
    private IndexedLists? _lists;
    private MembershipVersion _silos;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (store is not IWriteFeed feed) return Task.CompletedTask;
        feed.Wrote += _changes.Note;
        var bytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / PartsOfMemory;
        var key = this.GetPrimaryKeyLong();
        var recent = key == Whole ? null : JobRows.Ended with { BySubmit = key == LastSubmitted };
        var index = new ListIndex(store, _changes, bytes, recent);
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
