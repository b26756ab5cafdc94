using System.Globalization;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Removes logs that are old, and the oldest beyond the total size. The log of a live task stays.</summary>
/// <remarks>The logs of an active job are never old, whichever region owns it.</remarks>
internal sealed class LogSweep(FileLogStore logs, IRegionStore store, RetentionOptions options)
{
    /// <summary>Longer logs go first, so that a few tasks which print gigabytes cost no others their logs.</summary>
    private const long LongLog = 8L << 20;

    /// <summary>Gives what other regions claim. It is called only if an old log is of one of their jobs.</summary>
    public Func<Task<FleetClaims>> Others { get; init; } = static () => Task.FromResult(FleetClaims.None);

    private HashSet<string>? _liveElsewhere;

    /// <summary>How many logs went.</summary>
    public async Task<int> Run(DateTimeOffset now, CancellationToken cancel)
    {
        var all = logs.All().OrderBy(log => (log.SizeBytes <= LongLog, log.ChangedAt)).ToList();
        var total = all.Sum(log => log.SizeBytes);
        var removed = 0;
        foreach (var (path, size, changedAt) in all)
        {
            if (changedAt >= now - options.Logs && total <= options.MaxLogBytes) continue;
            if (await IsLive(path, cancel)) continue;
            if (total <= options.MaxLogBytes && await IsOfLiveJob(path, cancel)) continue;
            FileLogStore.Remove(path);
            total -= size;
            removed++;
        }

        return removed;
    }

    private async Task<bool> IsOfLiveJob(string path, CancellationToken cancel)
    {
        var name = Path.GetFileName(Path.GetDirectoryName(Path.GetDirectoryName(path)))!;
        if (!JobId.TryParse(name, out var job)) return false;
        var mirrored = job.IsBuddy()
            ? await store.Read(BuddyJobs.MirrorOf(job.Owner) + JobRow.KeyOf(job), cancel)
            : null;
        if ((mirrored ?? await store.Read(JobRow.KeyOf(job), cancel)) is { } own)
        {
            return own.Value.Row is { Index.Live: true } or JobRow { IsKept: true };
        }

        var others = await Others();
        _liveElsewhere ??= [.. others.All.SelectMany(claims => claims.Jobs)];
        return others.Silent.Contains(job.Owner) || _liveElsewhere.Contains(name);
    }

    /// <summary>The path ends in job, index, attempt.</summary>
    private async Task<bool> IsLive(string path, CancellationToken cancel)
    {
        var task = Path.GetDirectoryName(path)!;
        if (!JobId.TryParse(Path.GetFileName(Path.GetDirectoryName(task)!), out var job)) return false;
        if (!int.TryParse(Path.GetFileName(task), NumberStyles.None, CultureInfo.InvariantCulture, out var index)) return false;
        foreach (var key in new[] { TaskRow.KeyOf(new TaskId(job, index)), GuestRow.KeyOf(new TaskId(job, index)) })
        {
            if (await store.Read(key, cancel) is { Value.Row.Index.Live: true }) return true;
        }

        return false;
    }
}
