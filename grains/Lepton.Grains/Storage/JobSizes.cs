using System.Text.Json;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Storage;

/// <summary>Adds up what one job stores in each region. A content that a task names twice counts once.</summary>
internal sealed class JobSizes(IRegionStore rows, RegionId self, IStoredFiles? files)
{
    private enum Kind
    {
        Outputs,
        Checkpoints,
        WorkingFiles,
        Logs,
    }

    /// <summary>Returns one part for each region in which it stores anything, and how many rows it has.</summary>
    public async Task<(List<StoredBytes> Parts, int Rows)> Of(JobRow job, CancellationToken cancel)
    {
        var (tally, read) = (new Tally(job), 1);
        await foreach (var record in rows.Scan(new RowScan(TaskRow.PrefixOf(job.Job), false), cancel))
        {
            if (record.Value.Row is TaskRow task) await Add(task, tally);
            read++;
        }

        if (job.Spec.Groups.Any(step => step.Template.Map is not null))
        {
            await foreach (var record in rows.Scan(new RowScan(RangeRow.PrefixOf(job.Job), false), cancel))
            {
                foreach (var file in BuddyFiles.Of(record.Value.Row)) tally.Add(Kind.Outputs, file);
                read++;
            }
        }

        tally.Add(Kind.Logs, self, files?.LogBytes(job.Job) ?? 0);
        return (tally.Parts(), read);
    }

    private async Task Add(TaskRow task, Tally tally)
    {
        tally.BeginTask();
        var attempts = task.Attempts.OrEmpty();
        foreach (var file in attempts.SelectMany(run => run.End?.Artifacts.OrEmpty() ?? []))
        {
            tally.Add(Kind.Outputs, file);
        }

        var sets = task.CheckpointsNewestFirst().Distinct().Take(KeptCheckpoint.SetsKept).Union(task.SetsNotResumed());
        foreach (var set in sets) await AddCheckpoint(set, task, tally);
        var stored = attempts.SelectMany(run => run.End?.WorkingFiles ?? []).Concat(task.EarlierWorkingFiles.OrEmpty())
            .Where(file => file.Held is null);
        foreach (var file in stored) tally.Add(Kind.WorkingFiles, file);
        foreach (var run in attempts)
        {
            if (run.Region != self) tally.Add(Kind.Logs, run.Region, run.End?.LogBytes ?? 0);
        }
    }

    /// <summary>Only their indexes show which files two saves share. Those of other regions are not read.</summary>
    private async Task AddCheckpoint(string reference, TaskRow task, Tally tally)
    {
        var (region, sha256) = CheckpointIndex.ParseReference(reference, self);
        if (region == self && await IndexOf(sha256) is { } index)
        {
            foreach (var file in index.Files) tally.Add(Kind.Checkpoints, file.AsOutput(self));
            foreach (var file in index.Outputs ?? []) tally.Add(Kind.Outputs, file.AsOutput(self));
            return;
        }

        var kept = task.Attempts.OrEmpty().SelectMany(run => run.Checkpoints.OrEmpty())
            .FirstOrDefault(set => set.Reference == reference);
        tally.Add(Kind.Checkpoints, region, kept?.SizeBytes ?? CheckpointProfile.Of(task)?.Bytes ?? 0);
    }

    private async Task<CheckpointIndex?> IndexOf(string sha256)
    {
        if (files is null || await files.Index(sha256) is not { } content) return null;
        try
        {
            var index = JsonSerializer.Deserialize<CheckpointIndex>(content, JsonSerializerOptions.Web);
            var isWhole = index is { Files: not null }
                && index.Files.Concat(index.Outputs ?? []).All(file => file is not null);
            return isWhole ? index : null;
        }
        catch (JsonException)
        {
            return null;        // A task can name anything as its checkpoint.
        }
    }

    private sealed class Tally(JobRow job)
    {
        private readonly Dictionary<RegionId, long[]> _bytes = [];
        private readonly HashSet<(RegionId, string)> _counted = [];

        public void BeginTask() => _counted.Clear();

        public void Add(Kind kind, ArtifactRef file)
        {
            if (_counted.Add((file.Region, file.Sha256))) Add(kind, file.Region, file.SizeBytes + file.ListedBytes);
        }

        public void Add(Kind kind, RegionId region, long bytes)
        {
            if (bytes <= 0) return;
            if (!_bytes.TryGetValue(region, out var sums)) _bytes[region] = sums = new long[(int)Kind.Logs + 1];
            sums[(int)kind] += bytes;
        }

        public List<StoredBytes> Parts() =>
        [
            .. from one in _bytes
               let part = new StoredBytes(job.Spec.Tenant, job.Spec.User, one.Key)
               {
                   Job = job.Job,
                   Name = job.Spec.Name,
                   Outputs = Kept(DeletedPart.Files, Kind.Outputs, one.Key),
                   Checkpoints = Kept(DeletedPart.Files, Kind.Checkpoints, one.Key),
                   WorkingFiles = Kept(DeletedPart.WorkingFiles, Kind.WorkingFiles, one.Key),
                   Logs = Kept(DeletedPart.Logs, Kind.Logs, one.Key),
               }
               where part.Total > 0
               select part,
        ];

        private long Kept(DeletedPart part, Kind kind, RegionId region) =>
            job.Deletions.OrEmpty().Any(deletion => deletion.Takes(part, region)) ? 0 : _bytes[region][(int)kind];
    }
}
