using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Grains.Storage;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.Serialization;

namespace Lepton.Grains.Tests.Queries;

public sealed class StorageCountTests : IStoredFiles
{
    private static readonly RegionId s_here = RegionCluster.Region, s_there = new("far-away");

    private readonly MemoryRegionStore _store = new();
    private readonly FakeTimeProvider _time = new();
    private readonly Dictionary<JobId, (JobRow Row, long Bytes)> _jobs = [];
    private readonly Dictionary<string, byte[]> _indexes = [];
    private StorageCount _count;
    private int _made, _jobsRead;

    public StorageCountTests() => _count = NewCount();

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 10)];

    string IStoredFiles.SumsFile => "";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_job_is_split_by_kind_and_region_and_what_its_saves_share_counts_once()
    {
        var job = await Add("a", 1_000);
        foreach (var set in new[] { "old", "new" })
        {
            var index = new CheckpointIndex(1, [new("base", "same", 300), new("head", set, 20)]);
            _indexes[set] = JsonSerializer.SerializeToUtf8Bytes(index, JsonSerializerOptions.Web);
        }

        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", default);
        var many = new ArtifactRef("list", s_there, "list", 5) { Listed = 900, ListedBytes = 70_000 };
        await Put(TaskOf(job, end with { Artifacts = [many], LogBytes = 9 }, s_there, index: 1));
        await Put(TaskOf(job, end with { CheckpointRef = $"{s_here}/new", LeftFiles = $"{s_here}/old" }, s_here, 2));

        var parts = (await _count.Count(Cancel)).Jobs.OrderBy(part => part.Region != s_here);

        Assert.Equal(
            [(1_000L, 340L, 1_000L, 1L), (70_005, 0, 0, 9)],
            parts.Select(part => (part.Outputs, part.Checkpoints, part.WorkingFiles, part.Logs)));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Sums_and_largest_jobs_are_right_after_ends_deletions_and_restarts(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 400; round++)
        {
            _time.Advance(TimeSpan.FromTicks(random.Next(3) == 0 ? 0 : random.Next(200_000_000)));
            var (dice, some) = (random.Next(12), _jobs.Values.ElementAtOrDefault(random.Next(_jobs.Count)).Row);
            if (dice > 3 || some is null) await Add($"team{random.Next(2)}", random.Next(1, 99_999), dice == 4);
            else if (some.EndedAt is null) await Change(Ended(some), _jobs[some.Job].Bytes);
            else if (dice == 0) await Delete(some, leavesRecord: random.Next(2) == 0);
            else if (dice == 1) await DeleteWorkingFiles(some);
            if (random.Next(8) > 0) continue;

            var sums = await _count.Count(Cancel);
            foreach (var team in _jobs.Values.GroupBy(job => job.Row.Spec.Tenant))
            {
                var largest = sums.Jobs.Where(job => job.Team == team.Key).Select(job => job.Total);
                Assert.Equal(team.Sum(job => job.Bytes), sums.Users.Where(u => u.Team == team.Key).Sum(u => u.Total));
                Assert.Equal(team.Select(job => job.Bytes).OrderDescending().Take(20), largest.OrderDescending());
            }

            if (dice == 2) (_count = NewCount()).Periods = ThroughFile(_count.Periods);
        }
    }

    [Fact]
    public async Task A_count_reads_only_the_period_in_which_a_job_was_deleted()
    {
        await AddOldJobs(500);
        await _count.Count(Cancel);
        _jobsRead = 0;

        await _count.Count(Cancel);
        Assert.Equal(0, _jobsRead);
        await Delete(_jobs.Values.ElementAt(250).Row, leavesRecord: true);
        await _count.Count(Cancel);

        Assert.InRange(_jobsRead, 1, 10);
    }

    [Fact]
    public async Task A_deletion_that_another_silo_has_made_is_found()
    {
        await AddOldJobs(50);
        await _count.Count(Cancel);
        ((IWriteFeed)_store).Wrote = null;
        await DeleteWorkingFiles(_jobs.Values.First().Row);

        _count.Doubt();
        while (await _count.RecountOne(Cancel))
        {
        }

        Assert.Equal(_jobs.Values.Sum(job => job.Bytes), (await _count.Count(Cancel)).Users.Sum(user => user.Total));
    }

    DiskSpace? IStoredFiles.Disk() => null;

    long IStoredFiles.LogBytes(JobId job)
    {
        _jobsRead++;
        return 1;
    }

    Task<byte[]?> IStoredFiles.Index(string sha256) => Task.FromResult(_indexes.GetValueOrDefault(sha256));

    private static ImmutableList<CountedPeriod> ThroughFile(ImmutableList<CountedPeriod> periods)
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var path = Path.GetTempFileName();
        var file = new SumsFile(path, services.GetRequiredService<Serializer>());
        Assert.Empty(file.Read());
        file.Write(periods);
        var read = file.Read();
        File.Delete(path);
        Assert.Equal(periods.Count, read.Count);
        return read;
    }

    private static TaskRow TaskOf(JobRow job, AttemptEnd end, RegionId region, int index = 0) => new()
    {
        Task = new(job.Job, index),
        Tenant = job.Spec.Tenant,
        Name = "task",
        Phase = TaskPhase.Succeeded,
        Attempt = 1,
        Attempts = [new(1, region, null, job.SubmittedAt, end)],
        SubmittedAt = job.SubmittedAt,
    };

    private StorageCount NewCount()
    {
        var count = new StorageCount(_store, new JobSizes(_store, s_here, this), _time) { RowsPerPeriod = 20 };
        ((IWriteFeed)_store).Wrote = count.Note;
        return count;
    }

    private async Task AddOldJobs(int count)
    {
        for (var i = 0; i < count; i++, _time.Advance(TimeSpan.FromMinutes(2))) await Add("a", 10);
    }

    private JobRow Ended(JobRow job) => job with { Phase = JobPhase.Succeeded, EndedAt = _time.GetUtcNow() };

    /// <summary>It has an output and a working file of that size, and a log of one byte.</summary>
    private async Task<JobRow> Add(string team, long bytes, bool isActive = false)
    {
        var job = new JobRow
        {
            Job = new(s_here, $"J{++_made}"),
            Spec = SomeJob.Array("A1", 3).Spec with { Tenant = new(team), User = $"user{_made % 3}" },
            BodyHash = "hash",
            SubmittedAt = _time.GetUtcNow(),
            Phase = JobPhase.Active,
        };
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", default) with
        {
            Artifacts = [new("model", s_here, "model", bytes)], WorkingFiles = [new("notes", s_here, "notes", bytes)],
        };
        await Put(TaskOf(job, end, s_here));
        await Change(isActive ? job : Ended(job), (2 * bytes) + 1);
        return job;
    }

    private Task DeleteWorkingFiles(JobRow job) => job.Deletions.IsDefault
        ? Change(job with { Deletions = [DeletionOf(DeletedPart.WorkingFiles)] }, (_jobs[job.Job].Bytes + 1) / 2)
        : Task.CompletedTask;

    private async Task Delete(JobRow job, bool leavesRecord)
    {
        _jobs.Remove(job.Job);
        var record = new HeldKeyRow
        {
            Job = job.Job, HeldFor = job.Job, HeldAt = _time.GetUtcNow(), Deletion = DeletionOf(DeletedPart.Job),
        };
        await Write(job.Key, leavesRecord ? new(record, []) : null);
    }

    private Deletion DeletionOf(DeletedPart part) => new(part, DeletionReason.Person, "ada", _time.GetUtcNow());

    private Task Change(JobRow job, long bytes)
    {
        _jobs[job.Job] = (job, bytes);
        return Put(job);
    }

    private Task Put(Row row) => Write(row.Key, new(row, []));

    private async Task Write(string key, StoredMachine? value) =>
        await _store.Write([new(key, (await _store.Read(key, Cancel))?.ETag ?? 0, value)], Cancel);
}
