using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Grains.Queries;
using Lepton.Model;
using Microsoft.Extensions.Hosting;
using Orleans.Concurrency;

namespace Lepton.Grains.Indexing;

/// <summary>Tracks the jobs that callers ask about, at the eldest silo, which writes all their rows.</summary>
[AtHome]
[KeepAlive]
[Reentrant]
internal sealed class JobTrackerGrain(
    IRegionStore store,
    RegionSettings settings,
    IClusterMembershipService members,
    IHostApplicationLifetime host,
    TimeProvider time) : Grain, IJobTrackerGrain
{
    /// <summary>Orleans reports calls that take longer than 5 s.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan s_idle = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<JobId, Tracked> _jobs = new();

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        (store as IWriteFeed)?.Wrote += Note;
        this.RegisterGrainTimer(DropIdle, s_idle, s_idle);
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        (store as IWriteFeed)?.Wrote -= Note;
        return Task.CompletedTask;
    }

    public Task<JobCounts?> Count(JobId job) => Ask(job, (tracker, source) => tracker.Count(source.Live.Of));

    public Task<EndsPage?> Ends(JobId job, EndsCursor after, int limit, TimeSpan wait)
    {
        // A wait would delay the stop, and an empty answer would be asked for again at once.
        var stopping = host.ApplicationStopping;
        if (stopping.IsCancellationRequested) throw new SiloUnavailableException("Its eldest silo is stopping.");
        var granted = wait < s_longestWait ? wait : s_longestWait;
        return Ask(job, (tracker, _) => tracker.Ends(after, limit, granted, stopping));
    }

    private async Task<T?> Ask<T>(JobId job, Func<JobTracker, JobSource, Task<T?>> ask)
        where T : class
    {
        var source = JobSource.Of(job, store, settings.Region, GrainFactory);
        var tracked = _jobs.GetOrAdd(job, id => new(new JobTracker(id, source.Store, time)));

        // A silo that was the eldest may have written until it was gone.
        var silos = members.CurrentSnapshot.Version;
        if (silos != tracked.Silos || store is not IWriteFeed) tracked.Tracker.Rescan();
        tracked.Silos = silos;
        tracked.Calls++;
        try
        {
            return await Task.Run(() => ask(tracked.Tracker, source));
        }
        finally
        {
            tracked.Calls--;
            tracked.UsedAt = time.GetTimestamp();
        }
    }

    /// <summary>The rows of a stand-in have other keys, so a write is told by its row.</summary>
    private void Note(IReadOnlyList<RowWrite> batch)
    {
        for (var i = 0; i < batch.Count; i++)
        {
            var row = batch[i].Value?.Row;
            if (((row as TaskRow)?.Task.Job ?? (row as JobRow)?.Job) is not { } job) continue;
            if (_jobs.TryGetValue(job, out var tracked)) tracked.Tracker.Note(row!);
        }
    }

    private Task DropIdle()
    {
        foreach (var (job, tracked) in _jobs)
        {
            var isIdle = tracked.Calls == 0 && time.GetElapsedTime(tracked.UsedAt) >= s_idle;
            if (isIdle && _jobs.TryRemove(job, out _)) tracked.Tracker.Dispose();
        }

        return Task.CompletedTask;
    }

    private sealed class Tracked(JobTracker tracker)
    {
        public JobTracker Tracker => tracker;

        public MembershipVersion Silos { get; set; }

        public int Calls { get; set; }

        public long UsedAt { get; set; }
    }
}
