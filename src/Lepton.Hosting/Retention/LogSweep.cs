using System.Globalization;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Applies the age and the total size that an operator has set for logs. Without them it is idle.</summary>
/// <remarks>The log of a live task or a kept job stays, and those of an active job are never old.</remarks>
internal sealed class LogSweep(
    FileLogStore logs, IRegionStore store, RetentionOptions options, Deleter deleter, IRegionGateway gateway)
{
    /// <summary>Longer logs go first, so that a few tasks which print gigabytes cost no others their logs.</summary>
    private const long LongLog = 8L << 20;

    /// <summary>It bounds the memory of a sweep. The next sweep continues.</summary>
    private const int RemovedAtMost = 50_000;

    private readonly Dictionary<(JobId, DeletionReason), bool> _allowed = [];
    private readonly HashSet<RegionId> _silent = [];

    /// <summary>How many logs were looked at.</summary>
    public long Read { get; private set; }

    /// <summary>How many logs went.</summary>
    public async Task<int> Run(DateTimeOffset now, RegionId self, CancellationToken cancel)
    {
        if (options is { MaxLogBytes: long.MaxValue } && options.Logs >= RetentionOptions.Forever) return 0;
        var (old, total, removed) = (RetentionOptions.Before(now, options.Logs), 0L, 0);

        // The head of the queue is the log that would go last.
        var first = new PriorityQueue<(string Path, long Bytes), (bool, long)>();
        foreach (var (path, size, changedAt) in logs.All())
        {
            Read++;
            if (changedAt < old && await Remove(path, DeletionReason.AgeRule, "retention.logs")) continue;
            total += size;
            first.Enqueue((path, size), (size > LongLog, -changedAt.UtcTicks));
            if (first.Count > RemovedAtMost) first.Dequeue();
        }

        foreach (var ((path, size), _) in first.UnorderedItems.OrderByDescending(one => one.Priority))
        {
            if (total <= options.MaxLogBytes) break;
            if (await Remove(path, DeletionReason.SizeRule, "retention.logBytes")) total -= size;
        }

        return removed;

        async Task<bool> Remove(string path, DeletionReason reason, string rule)
        {
            if (!JobId.TryParse(Path.GetFileName(Path.GetDirectoryName(Path.GetDirectoryName(path)))!, out var job)
                || await IsLive(path, cancel))
            {
                return false;
            }

            if (!_allowed.TryGetValue((job, reason), out var isAllowed))
            {
                var deletion = new Deletion(DeletedPart.Logs, reason, rule, now) { Region = self };
                _allowed[(job, reason)] = isAllowed = await Record(job, deletion, cancel);
            }

            if (isAllowed) removed += deleter.Log(path, reason);
            return isAllowed;
        }
    }

    /// <summary>The job's owner decides, and records it. A job that it does not know protects nothing.</summary>
    private async Task<bool> Record(JobId job, Deletion deletion, CancellationToken cancel)
    {
        if (_silent.Contains(job.Owner)) return false;
        var reply = await gateway.Ask(Address.Of(job), new DeleteJob(deletion), cancel);
        if (reply is Unanswered) _silent.Add(job.Owner);
        return reply is DeletionDone or Refused { Code: RefusalCode.NotFound };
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
