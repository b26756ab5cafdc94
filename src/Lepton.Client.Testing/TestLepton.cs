using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Lepton.Client.Wire;

namespace Lepton.Client.Testing;

/// <summary>
/// Runs an app's methods, sweeps and maps in this process, with the workers and the serialisation of a fleet. It
/// refuses specs that name a command, and calls about the fleet itself.
/// </summary>
/// <param name="services">The app's services. Each call gets a scope of them.</param>
public sealed class TestLepton(IServiceProvider services)
    : ILepton, IRefusesCalls, IRunsInProcess, IDisposable, IAsyncDisposable
{
    /// <summary>The name of its only region.</summary>
    public const string Region = "test";

    private readonly ConcurrentDictionary<string, byte[]> _uploads = new();
    private readonly Dictionary<string, TestJob> _byKey = [];
    private readonly List<TestJob> _jobs = [];
    private readonly TestEvents _events = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-test-").FullName;

    public Task<SubmitAccepted> SubmitAsync(string specJson, SubmitOptions options, CancellationToken cancel = default)
    {
        var spec = specJson.TrimStart().StartsWith('{') ? JsonNode.Parse(specJson)! : throw TestStep.NoWorker();
        lock (_jobs)
        {
            var known = options.IdempotencyKey is { } given ? _byKey.GetValueOrDefault(given) : null;
            if (known is not null && !JsonNode.DeepEquals(known.Spec, spec))
            {
                throw LeptonException.Of(ProblemCodes.IdempotencyKeyReused, "The key belongs to another spec.");
            }

            var id = $"{Region}.{_jobs.Count + 1:D26}";
            var job = known ?? new TestJob(id, spec, new(services, _uploads, _events, Path.Combine(_folder, id)));
            if (known is null) _jobs.Add(job);
            if (options.IdempotencyKey is { } key) _byKey[key] = job;
            return Task.FromResult(new SubmitAccepted
            {
                Job = job.Id, Name = job.Name, Tasks = job.Tasks.Count, Replayed = known is not null,
            });
        }
    }

    public async Task<string> UploadAsync(
        Stream content, IReadOnlyList<string>? within = null, CancellationToken cancel = default)
    {
        using var bytes = new MemoryStream();
        content.Position = 0;
        await content.CopyToAsync(bytes, cancel);
        var uri = $"artifact:{Sha256(bytes.ToArray())}";
        _uploads[uri] = bytes.ToArray();
        return uri;
    }

    public Task<JobDetail> GetJobAsync(string id, CancellationToken cancel = default) =>
        Task.FromResult(Job(id).Detail());

    /// <remarks>It answers at the job's end, with no single tasks.</remarks>
    public async Task<TaskEnds> WaitForEndsAsync(string id, EndsFilter filter, CancellationToken cancel = default)
    {
        if (filter.Limit != 0) throw Unsupported();
        await Job(id).Over.WaitAsync(cancel);
        var none = ImmutableSortedDictionary<string, string>.Empty;
        return new()
        {
            Job = id, State = Job(id).Detail().State, Items = [], Contents = none, Cursor = "", Complete = true,
        };
    }

    public IAsyncEnumerable<JobEvent> WatchJobsAsync(JobEventFilter filter, CancellationToken cancel = default) =>
        _events.Watch(filter with { Job = filter.Job is { } id ? Job(id).Id : null }, cancel);

    public Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel = default) =>
        filter == new JobFilter()
            ? PageOf<JobSummary>(Jobs().Reverse().Select(job => job.Detail()))
            : throw Unsupported("ListJobsAsync with a filter");

    public Task<CancelAccepted> CancelJobAsync(string id, CancelOptions options, CancellationToken cancel = default)
    {
        Job(id).Cancel();
        return Task.FromResult(new CancelAccepted { Id = id, Kind = "job", Force = false });
    }

    /// <remarks>It has no queues and enforces no time limit, so it only records the values.</remarks>
    public Task<JobChange> UpdateJobAsync(string id, JobUpdate update, CancellationToken cancel = default) =>
        Task.FromResult(Job(id).Update(update));

    public Task<JobChange> HoldJobAsync(string id, string? reason = null, CancellationToken cancel = default) =>
        Task.FromResult(Job(id).Hold(reason));

    public Task<JobChange> ReleaseJobAsync(string id, CancellationToken cancel = default) =>
        Task.FromResult(Job(id).Release());

    public Task<TaskDetail> GetTaskAsync(string id, CancellationToken cancel = default) =>
        Task.FromResult(TaskOf(id).Detail());

    public Task<Page<TaskSummary>> ListTasksAsync(TaskFilter filter, CancellationToken cancel = default)
    {
        var known = new TaskFilter { Job = filter.Job, States = filter.States, Limit = filter.Limit };
        if (filter.Job is null || filter != known) throw Unsupported("ListTasksAsync with more than a job and states");
        return PageOf<TaskSummary>(Job(filter.Job).Tasks.Select(task => task.Detail())
            .Where(task => filter.States.IsDefaultOrEmpty || filter.States.Contains(task.State)));
    }

    public async Task<OutputContent> OpenOutputAsync(
        string id, string name, long offset = 0, CancellationToken cancel = default)
    {
        var task = TaskOf(id);
        if (!task.Outputs().Contains(name)) throw NotFound($"output '{name}' of {id}");
        var bytes = await File.ReadAllBytesAsync(Path.Combine(task.OutputFolder, name), cancel);
        return new(Sha256(bytes), bytes.Length, new MemoryStream(bytes[(int)offset..]));
    }

    public async Task<MapPage> ReadMapAsync(string id, MapQuery query, CancellationToken cancel = default)
    {
        await Job(id).Over.WaitAsync(cancel);
        return MapOf(id).Page(query.From);
    }

    public Task<Stream> OpenMapRangeAsync(
        string id, int first, string? stepName = null, CancellationToken cancel = default) =>
        Task.FromResult(MapOf(id).Lines());

    public Task<ServerVersion> GetVersionAsync(CancellationToken cancel = default) => Task.FromResult(new ServerVersion
    {
        Version = $"{typeof(TestLepton).Assembly.GetName().Version?.ToString(3)}",
        Api = "v1",
        Region = Region,
        Runtime = $"{Environment.Version}",
    });

    public Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel = default) => region == Region
        ? Task.FromResult(new RegionDetail { Region = Region, State = RegionDetail.Ready, Here = true })
        : throw NotFound($"region '{region}'");

    public async Task<Page<RegionDetail>> ListRegionsAsync(CancellationToken cancel = default) =>
        await PageOf([await GetRegionAsync(Region, cancel)]);

    /// <summary>Cancels its jobs, waits for them, and removes their files.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var job in Jobs()) job.Cancel();
        await Task.WhenAll(Jobs().Select(job => job.Over)).ConfigureAwait(false);
        if (Directory.Exists(_folder)) Directory.Delete(_folder, recursive: true);
    }

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    internal static string Sha256(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes)).ToLowerInvariant();

    private static NotSupportedException Unsupported([CallerMemberName] string call = "") =>
        IRefusesCalls.Refusal(typeof(TestLepton), call);

    private static LeptonException NotFound(string what) =>
        LeptonException.Of(ProblemCodes.NotFound, $"There is no {what}.");

    private static Task<Page<T>> PageOf<T>(IEnumerable<T> found)
    {
        var items = found.ToList();
        return Task.FromResult(new Page<T> { Items = [.. items], Total = items.Count, Truncated = false });
    }

    private IEnumerable<TestJob> Jobs()
    {
        lock (_jobs) return [.. _jobs];
    }

    private TestJob Job(string id) => Jobs().FirstOrDefault(job => job.Id == id) ?? throw NotFound($"job '{id}'");

    private TestTask TaskOf(string id) =>
        Job(id.Split('/')[0]).Tasks.Find(task => task.Id == id || task.Id == $"{id}/0")
            ?? throw NotFound($"task '{id}'");

    private TestMap MapOf(string id) => Job(id).Map ?? throw NotFound($"map in job '{id}'");
}
