using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Carries out the deletions that the rows of some jobs record, in all regions. It may be repeated.</summary>
/// <remarks>The rows of a job's tasks name its files, so they stay until each region that has some has heard.</remarks>
/// <param name="rows">The store of these jobs.</param>
internal sealed class JobRemoval(IRegionStore rows, Deleter deleter, DeletedFileRelease here, PeerClaims? peers)
{
    private const int FilesAtATime = 5_000;

    private readonly List<FileClaim> _files = [];
    private readonly HashSet<RegionId> _silent = [];
    private readonly HashSet<string> _keptLogs = new(StringComparer.Ordinal);
    private readonly HashSet<(TenantId, string)> _names = [];
    private readonly HashSet<JobId> _retried = [];
    private DateTimeOffset _deletedAt = DateTimeOffset.MaxValue;

    public int RowsRemoved { get; private set; }

    /// <summary>Returns the jobs that are not done.</summary>
    public async Task<List<JobId>> Run(IEnumerable<JobId> jobs, CancellationToken cancel)
    {
        var open = new List<(JobId Job, StoredRecord Record, HashSet<RegionId> Regions)>();
        foreach (var job in jobs)
        {
            if (await rows.Read(JobRow.KeyOf(job), cancel) is not { } record) continue;
            if (record.Value.Row is not (HeldKeyRow { Remains: not null } or JobRow { Deletions.IsDefault: false }))
            {
                continue;
            }

            open.Add((job, record, await Collect(job, record.Value.Row, cancel)));
        }

        if (open.Count == 0) return [];
        await Tell([.. open.Select(one => one.Job).Union(_retried)], cancel);
        foreach (var earlier in _retried)
        {
            var row = (await rows.Read(JobRow.KeyOf(earlier), cancel))?.Value.Row;
            if (row is HeldKeyRow { Deletion: { } gone }) await here.Job(earlier, [gone], _keptLogs, cancel);
        }

        var left = new List<JobId>();
        foreach (var (job, record, regions) in open)
        {
            var isHeard = await here.Job(job, DeletionsIn(record.Value.Row), _keptLogs, cancel)
                && (job.IsBuddy() ? _silent.Count == 0 : !regions.Overlaps(_silent));
            if (!isHeard || !await Finish(record, cancel)) left.Add(job);
        }

        return left;
    }

    private static ImmutableArray<Deletion> DeletionsIn(Row row) =>
        row is HeldKeyRow key ? [key.Deletion!] : ((JobRow)row).Deletions;

    /// <summary>Passes on the files that were deleted, and returns the regions in which the job has left any.</summary>
    private async Task<HashSet<RegionId>> Collect(JobId job, Row head, CancellationToken cancel)
    {
        var (deletions, remains, regions) = (DeletionsIn(head), (head as HeldKeyRow)?.Remains, new HashSet<RegionId>());
        _deletedAt = deletions.Select(one => one.At).Append(remains?.Since ?? _deletedAt).Append(_deletedAt).Min();

        // The files of an expired job follow retention.artifacts.
        var prompt = deletions.Where(one => one.Reason != DeletionReason.AgeRule).ToList();
        if (head is HeldKeyRow key && prompt.Count > 0) await KeepLogsOfRetries(key, cancel);
        var parts = rows.Scan(new(TaskRow.PrefixOf(job), false), cancel)
            .Concat(rows.Scan(new(RangeRow.PrefixOf(job), false), cancel)).Select(record => record.Value.Row);
        await foreach (var row in parts.Prepend(head))
        {
            if (row is TaskRow task) regions.UnionWith(task.Attempts.OrEmpty().Select(attempt => attempt.Region));
            if (row is TaskRow { TakenFrom: { } earlier } && remains is not null) _retried.Add(earlier.Job);
            var files = row is HeldKeyRow ? remains!.Files.Select(file => new RowFile(file)) : RowFiles.Of(row);
            foreach (var (file, _) in files.Where(one => prompt.Exists(d => d.Takes(one.Part, one.File.Region))))
            {
                regions.Add(file.Region);
                _files.Add(RowClaims.ClaimOf(file, ArtifactStanding.Unnamed));
                if (_files.Count >= FilesAtATime) await Tell([], cancel);
            }
        }

        return regions;
    }

    /// <summary>A retry shows the logs of the tasks that it took over, which lie with the earlier job.</summary>
    private async Task KeepLogsOfRetries(HeldKeyRow key, CancellationToken cancel)
    {
        if (key.Remains!.Name is not { } name || !_names.Add((key.Team!.Value, name))) return;
        var namesakes = new RowList("job/", Enum.GetNames<JobPhase>(), name, false, 500, null)
        {
            Tenant = key.Team.Value.Value, WithoutTotal = true,
        };
        await foreach (var record in RowSweep.All(rows, namesakes, cancel))
        {
            if (record.Value.Row is not JobRow { Spec.Earlier: not null } retry) continue;
            await foreach (var task in rows.Scan(new(TaskRow.PrefixOf(retry.Job), false), cancel))
            {
                if (task.Value.Row is TaskRow { TakenFrom: { } from }) _keptLogs.Add(from.ToString());
            }
        }
    }

    private async Task Tell(JobId[] jobs, CancellationToken cancel)
    {
        var deleted = new DeletedFiles([.. _files.Distinct()], [.. jobs.Select(job => job.ToString())], _deletedAt)
        {
            KeptLogs = jobs.Length == 0 ? null : [.. _keptLogs],
        };
        _files.Clear();
        await here.Files(deleted.Files, deleted.At, cancel);
        var others = peers?.All.Where(peer => !_silent.Contains(peer.Region)).ToList() ?? [];
        var heard = await Task.WhenAll(others.Select(peer => peers!.Tell(peer, deleted, cancel)));
        _silent.UnionWith(others.Where((_, i) => !heard[i]).Select(peer => peer.Region));
    }

    /// <summary>Of a job that was deleted as a whole, only the record of that stays.</summary>
    private async Task<bool> Finish(StoredRecord record, CancellationToken cancel)
    {
        if (record.Value.Row is not HeldKeyRow key) return true;
        RowsRemoved += await deleter.Tasks(rows, key.Job, key.Deletion!.Reason, cancel);
        if (!record.Value.Owed.IsDefaultOrEmpty || await RowSweep.HasTasks(rows, key.Job, cancel)) return false;
        var done = new StoredMachine(key with { Remains = null }, []);
        return await rows.Write([new RowWrite(record.Key, record.ETag, done)], cancel) is not null;
    }
}
