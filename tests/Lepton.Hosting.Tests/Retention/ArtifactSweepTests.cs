using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests;

/// <summary>What rows name stays: by its age, and by the size of all when live work names it.</summary>
public sealed class ArtifactSweepTests : IDisposable
{
    private static readonly DateTimeOffset LongAgo = Some.Noon.AddDays(-8);

    private readonly TempFolder _folder = new();
    private readonly FakeTimeProvider _time = new(LongAgo);
    private readonly MemoryRegionStore _store = new();
    private readonly RetentionOptions _options = new();
    private readonly Said _said = new();
    private readonly FileArtifactStore _artifacts;

    public ArtifactSweepTests() =>
        _artifacts = Stores.Artifacts(new ArtifactOptions { Root = _folder.Path }, new RegionDirectory(Some.Region, []), _time);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _artifacts.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("end of an attempt")]
    [InlineData("run of a task")]
    [InlineData("run of a guest")]
    [InlineData("end of a guest")]
    public async Task A_checkpoint_stays_with_all_its_files(string namedBy)
    {
        string[] files = [await Put("weights"), await Put("optimizer")];
        var index = await Put(Index(files));
        await Put("nobody's");
        var reference = $"us-east/{index}";
        await Write(namedBy switch
        {
            "end of an attempt" => Task(0, TaskPhase.Pending, End(checkpoint: reference)),
            "run of a task" => Task(0, TaskPhase.Pending, null, Run(restoreFrom: reference)),
            "run of a guest" => Guest(GuestPhase.Waiting, Run(restoreFrom: reference), null),
            _ => Guest(GuestPhase.Settled, null, End(checkpoint: reference)),
        });

        Assert.Equal(1, await Sweep());

        Assert.Equal([.. files.Append(index).Order()], Left());
    }

    [Theory]
    [InlineData(HttpStatusCode.OK, 1)]
    [InlineData(HttpStatusCode.ServiceUnavailable, 0)]
    [InlineData(HttpStatusCode.NotFound, 5)]
    public async Task What_a_job_of_another_region_names_stays(HttpStatusCode answer, int removed)
    {
        string input = await Put("input"), output = await Put("output"), frame = await Put("frame");
        var index = await Put($$"""{"files": [], "outputs": [{"sha256": "{{frame}}"}]}""");
        await Put("nobody's");
        var end = End(checkpoint: $"eu-west/{index}") with { Artifacts = [new("model", new("eu-west"), output, 6)] };
        var owner = new MemoryRegionStore();
        StoredMachine[] rows =
            [Job(JobPhase.Active, new InputRef($"artifact:{input}", null, 5)), Task(0, TaskPhase.Succeeded, end)];
        await owner.Write([.. rows.Select(Some.New)], Cancel);
        using var handler = new Answering(answer, await NamedArtifacts.ClaimsOf(owner, true, Cancel));
        var peer = new RegionEndpoint(new("ap-south"), "", new Uri("http://127.0.0.1:1/"));
        using var peers = new PeerClaims(new RegionDirectory(Some.Region, [peer]), new HttpClient(handler));

        _time.SetUtcNow(Some.Noon);
        using var service = new RetentionService(_options, _store, _time, _said, null, _artifacts.Local, peers: peers);

        Assert.Equal(removed, (await service.Sweep(Cancel)).Artifacts);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task The_results_of_a_map_stay_and_only_an_older_peer_gets_their_hashes(bool isOwn, bool usesFilters)
    {
        string[] files = [await Put("merged"), await Put("large")];
        await Put("nobody's");
        var ranges = Array.ConvertAll(files, file => new RangeResults(0, 1, new("", Some.Region, file, 1)));
        StoredMachine[] rows =
        [
            Job(JobPhase.Active), new(new SegmentRow(Some.Job(), 0, 0, 0, [ranges[0]], LongAgo), []),
            new(new RangeRow(Some.Job(), 0, SegmentRow.Size, ranges[1], LongAgo), []),
        ];
        var other = new MemoryRegionStore();
        await (isOwn ? _store : other).Write([.. rows.Select(Some.New)], Cancel);
        var claims = await NamedArtifacts.ClaimsOf(other, usesFilters, Cancel);
        using var handler = new Answering(HttpStatusCode.OK, claims);
        var peer = new RegionEndpoint(new("ap-south"), "", new Uri("http://127.0.0.1:1/"));
        using var peers = new PeerClaims(new RegionDirectory(Some.Region, [peer]), new HttpClient(handler));

        _time.SetUtcNow(Some.Noon);
        using var service = new RetentionService(_options, _store, _time, _said, null, _artifacts.Local, peers: peers);
        await service.Sweep(Cancel);

        Assert.Equal([.. files.Order()], Left());
        Assert.Equal(usesFilters ? 0 : 2, claims.Live.Length);
    }

    [Fact]
    public async Task Outputs_that_only_a_list_names_stay()
    {
        string first = await Put("first"), second = await Put("second");
        await Put("nobody's");
        var (a, b) = (new ArtifactRef("a", Some.Region, first, 5), new ArtifactRef("b", Some.Region, second, 6));
        var list = await Put(Encoding.UTF8.GetString(OutputList.Write([a, b])));
        var all = new ArtifactRef(OutputList.Name, Some.Region, list, 9) { Listed = 2 };
        await Write(Task(0, TaskPhase.Succeeded, End() with { Artifacts = [a, all] }));

        Assert.Equal(1, await Sweep());

        Assert.Equal([.. new[] { first, second, list }.Order()], Left());
    }

    [Fact]
    public async Task A_checkpoint_that_newer_ones_have_replaced_goes_early_with_what_only_it_lists()
    {
        _time.SetUtcNow(Some.Noon.AddHours(-2));
        string shared = await Put("unchanged weights"), replaced = await Put("state 1");
        var newer = await Put("state 2");
        string[] sets =
        [
            await Put(Index([shared, replaced])), await Put(Index([shared, newer])), await Put(Index([shared])),
        ];
        foreach (var set in sets) _artifacts.NoteCheckpoint(set);
        var kept = sets.Skip(1).Select(set => new KeptCheckpoint($"us-east/{set}", Some.Noon, 0, 1, 1));
        var running = (TaskRow)Task(0, TaskPhase.Running, null).Row;
        var attempt = running.Attempts[0] with { Checkpoints = [.. kept] };
        await Write(new StoredMachine(running with { Attempts = [attempt] }, []));

        Assert.Equal(2, await Sweep());

        Assert.DoesNotContain(sets[0], Left());
        Assert.DoesNotContain(replaced, Left());
        Assert.Equal(0, await Sweep());
    }

    [Fact]
    public async Task The_files_of_a_checkpoint_go_with_the_row_that_named_it()
    {
        await Put(Index([await Put("weights")]));

        Assert.Equal(2, await Sweep());
    }

    [Theory]
    [InlineData("")]
    [InlineData("[1]")]
    [InlineData("{\"files\":7}")]
    [InlineData("{\"files\":[7,{},{\"sha256\":null}]}")]
    [InlineData("{\"files\":[{\"sha256\"")]
    public async Task What_is_no_index_of_a_checkpoint_is_kept_for_itself(string content)
    {
        var index = await Put(content);
        await Write(Task(0, TaskPhase.Pending, End(checkpoint: index)));

        Assert.Equal(0, await Sweep());
    }

    [Fact]
    public async Task References_to_what_is_not_here_or_is_no_hash_are_nothing_to_keep()
    {
        await Put("nobody's");
        await Write(
            Task(0, TaskPhase.Pending, End(checkpoint: "eu-west/" + new string('a', 64))),
            Task(1, TaskPhase.Pending, End(checkpoint: "us-east/../../etc")));

        Assert.Equal(1, await Sweep());
    }

    [Fact]
    public async Task Inputs_of_jobs_and_of_runs_stay()
    {
        var ofJob = await Put("of a job");
        var ofGuest = await Put("of a guest");
        string jobsFiles = await Put("code of a job"), guestsFiles = await Put("code of a guest");
        await Put("nobody's");
        var run = Run(input: Artifact(ofGuest));
        await Write(
            Job(JobPhase.Active, Template() with { Files = Artifact(jobsFiles) }, Artifact(ofJob), new InputRef("file:///data/part.csv", null, 1)),
            Guest(GuestPhase.Leased, run with { Template = run.Template with { Files = Artifact(guestsFiles) } }, null));

        Assert.Equal(1, await Sweep());

        Assert.Equal([.. new[] { ofJob, ofGuest, jobsFiles, guestsFiles }.Order()], Left());
    }

    [Fact]
    public async Task Beyond_the_size_what_ended_jobs_name_goes_and_what_live_work_names_stays()
    {
        _options.MaxArtifactBytes = 1 << 20;
        _time.SetUtcNow(Some.Noon.AddHours(-3));
        string upstream = await Put(Noise(1)), input = await Put(Noise(2)), weights = await Put(Noise(3)), index = await Put(Index([weights]));
        string made = await Put(Noise(4)), ended = await Put(Noise(5));
        await Put(Noise(6));
        await Write(
            Job(JobPhase.Active, Artifact(input)),
            Task(0, TaskPhase.Succeeded, End(output: upstream)),
            Task(1, TaskPhase.Pending, End(checkpoint: $"us-east/{index}")),
            Task(0, TaskPhase.Succeeded, End(output: ended), job: "over"),
            Guest(GuestPhase.Settled, null, End(output: made)));

        Assert.Equal(2, await Sweep());

        Assert.Equal([.. new[] { upstream, input, weights, index, made }.Order()], Left());
        Assert.Equal(
            "Warning: Artifacts are over the limit of 1048576 bytes, but live jobs name all that is left: "
            + $"{_artifacts.TotalBytes} bytes. Raise MaxArtifactBytes.",
            Assert.Single(_said.Lines));
    }

    [Fact]
    public async Task What_is_named_by_live_and_by_ended_work_stays()
    {
        _options.MaxArtifactBytes = 1 << 20;
        _time.SetUtcNow(Some.Noon.AddHours(-3));
        var weights = await Put(new string('w', 2 << 20));
        var index = await Put(Index([weights]));
        await Write(
            Job(JobPhase.Active), Task(0, TaskPhase.Failed, End(output: index, checkpoint: $"us-east/{index}"), job: "a-over"),
            Task(0, TaskPhase.Pending, End(checkpoint: $"us-east/{index}")));

        Assert.Equal(0, await Sweep());
    }

    [Fact]
    public async Task Says_nothing_when_others_could_go_or_are_only_too_fresh()
    {
        _options.MaxArtifactBytes = 1 << 20;
        _time.SetUtcNow(Some.Noon.AddHours(-3));
        var live = await Put(Noise(1));
        await Put(Noise(2));
        await Write(Job(JobPhase.Active, Artifact(live)));
        Assert.Equal(1, await Sweep());

        await Put(Noise(3));
        await Write(Task(0, TaskPhase.Running, End(output: live)));
        Assert.Equal(0, await Sweep());

        Assert.Empty(_said.Lines);
    }

    [Fact]
    public async Task Looking_at_an_index_does_not_count_as_its_use()
    {
        var index = await Put(Index([await Put("weights")]));
        await Write(Task(0, TaskPhase.Pending, End(checkpoint: index)));

        await Sweep();

        Assert.All(_artifacts.All(), a => Assert.Equal(LongAgo, a.UsedAt));
    }

    private static string Noise(int seed) => Convert.ToHexString(Stores.Noise(300_000, seed));

    private static string Index(IEnumerable<string> files) =>
        $$"""{"step":40,"files":[{{string.Join(',', files.Select(f => $$"""{"name":"a.bin","sha256":"{{f}}","sizeBytes":7}"""))}}]}""";

    private static InputRef Artifact(string hash) => new($"artifact:{hash}", Some.Region, 1);

    private static AttemptEnd End(string? output = null, string? checkpoint = null) =>
        AttemptEnd.Bare(AttemptEndCause.Preempted, "", LongAgo) with
        {
            Artifacts = output is null ? [] : [new ArtifactRef("model.bin", Some.Region, output, 1)],
            CheckpointRef = checkpoint,
        };

    private static TaskTemplate Template() => new() { Group = "train", Command = ["train"], Demand = new Demand(default) };

    private static RunSpec Run(InputRef? input = null, string? restoreFrom = null) =>
        new(new TaskId(Some.Job(), 0), "train", TenantId.Default, Template(), 0, input, ImmutableSortedDictionary<string, string>.Empty, [], 50, LongAgo, restoreFrom);

    private static StoredMachine Job(JobPhase phase, params InputRef[] inputs) => Job(phase, Template(), inputs);

    private static StoredMachine Job(JobPhase phase, TaskTemplate template, params InputRef[] inputs) => new(
        new JobRow
        {
            Job = Some.Job(),
            Spec = new JobSpec { Kind = "train", Name = "j1", Groups = [new TaskGroup("train", 0, 2, template, [.. inputs], [], [])] },
            BodyHash = "",
            SubmittedAt = LongAgo,
            Phase = phase,
        },
        []);

    private static StoredMachine Task(int index, TaskPhase phase, AttemptEnd? end, RunSpec? run = null, string job = "j1")
    {
        var row = (TaskRow)Some.Task(index, phase, Some.Noon.AddDays(-1), job: job).Row;
        return new StoredMachine(row with { Run = run, Attempts = [new AttemptRecord(1, Some.Region, null, LongAgo, end)] }, []);
    }

    private static StoredMachine Guest(GuestPhase phase, RunSpec? run, AttemptEnd? end) => new(
        new GuestRow
        {
            Attempt = new AttemptId(new TaskId(Some.Job("theirs"), 0), 1), Run = run, Phase = phase, End = end, AcceptedAt = LongAgo,
            SettledAt = phase == GuestPhase.Settled ? Some.Noon.AddDays(-1) : null, Tenant = TenantId.Default,
        },
        []);

    private async Task<string> Put(string content) => (await _artifacts.Put(new MemoryStream(Encoding.UTF8.GetBytes(content)), null, Cancel)).Sha256;

    private async Task Write(params StoredMachine[] machines) => Assert.NotNull(await _store.Write([.. machines.Select(Some.New)], Cancel));

    private List<string> Left() => [.. _artifacts.All().Select(a => a.Sha256).Order()];

    private async Task<int> Sweep()
    {
        _time.SetUtcNow(Some.Noon);
        using var service = new RetentionService(_options, _store, _time, _said, null, _artifacts.Local);
        return (await service.Sweep(Cancel)).Artifacts;
    }

    private sealed class Answering(HttpStatusCode status, Claims claims) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            System.Threading.Tasks.Task.FromResult(
                new HttpResponseMessage(status) { Content = JsonContent.Create(claims, ClaimsJson.Default.Claims) });
    }

    /// <summary>What was logged.</summary>
    private sealed class Said : ILogger<RetentionService>
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Add($"{logLevel}: {formatter(state, exception)}");
    }
}
