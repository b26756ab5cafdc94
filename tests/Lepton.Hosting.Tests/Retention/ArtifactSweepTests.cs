using System.Collections.Immutable;
using System.Net;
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
    private readonly ClaimingPeer _peer = new();
    private readonly FileArtifactStore _artifacts;

    public ArtifactSweepTests() =>
        _artifacts = Stores.Artifacts(new ArtifactOptions { Root = _folder.Path }, new RegionDirectory(Some.Region, []), _time);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _artifacts.Dispose();
        _folder.Dispose();
        _peer.Dispose();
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
    [InlineData(HttpStatusCode.NotFound, 0)]
    public async Task What_a_job_of_another_region_names_stays(HttpStatusCode answer, int removed)
    {
        string input = await Put("input"), output = await Put("output"), frame = await Put("frame");
        var index = await Put($$"""{"files": [], "outputs": [{"sha256": "{{frame}}"}]}""");
        await Put("nobody's");
        var end = End(checkpoint: $"eu-west/{index}") with { Artifacts = [new("model", new("eu-west"), output, 6)] };
        StoredMachine[] rows =
            [Job(JobPhase.Active, new InputRef($"artifact:{input}", null, 5)), Task(0, TaskPhase.Succeeded, end)];
        await _peer.Store.Write([.. rows.Select(Some.New)], Cancel);
        _peer.Status = answer;

        Assert.Equal(removed, await Sweep());
    }

    [Fact]
    public async Task An_answer_that_breaks_off_is_silence_even_beyond_the_size()
    {
        (_options.MaxArtifactBytes, _peer.BreaksOff) = (1 << 20, true);
        await Put(new string('w', 2 << 20));

        Assert.Equal(0, await Sweep());
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task A_copy_expires_only_while_its_own_region_has_the_file(bool hasIt, int removed)
    {
        var model = await Put("model");
        var end = End() with { Artifacts = [new("model", ClaimingPeer.Region, model, 5)] };
        await Write(Ended("j1", LongAgo), Task(0, TaskPhase.Succeeded, end));
        if (hasIt) _peer.Files.Add(model);

        Assert.Equal(removed, await Sweep());
    }

    [Fact]
    public async Task An_index_of_any_size_keeps_its_files()
    {
        var files = await Enumerable.Range(0, 300).ToAsyncEnumerable()
            .Select(async (int i, CancellationToken _) => await Put($"{i}")).ToListAsync(Cancel);
        var index = await Put(new string(' ', 65 << 20) + Index(files));
        await Write(Task(0, TaskPhase.Pending, End(checkpoint: index)));

        Assert.Equal(0, await Sweep());
    }

    [Theory]
    [InlineData(false, false, 0)]
    [InlineData(true, true, 0)]
    [InlineData(true, false, 1)]
    public async Task What_an_attempt_may_be_uploading_stays(bool isCheckpoint, bool hasExited, int removed)
    {
        var file = await Put("first of many");
        if (isCheckpoint) _artifacts.NoteCheckpoint(file);
        await Write(Running(hasExited));

        Assert.Equal(removed, await Sweep());
    }

    [Fact]
    public async Task A_checkpoint_that_a_lost_node_may_yet_report_is_not_taken_for_replaced()
    {
        _artifacts.NoteCheckpoint(await Put("its last save"));
        var node = (NodeRow)Running(hasExited: false).Row;
        var lost = node with { Grants = [], Expired = node.Grants, ChangedAt = DateTimeOffset.MaxValue };
        await Write(new StoredMachine(lost, []));

        Assert.Equal(0, await Sweep());
    }

    [Fact]
    public async Task A_full_disk_gets_back_at_once_what_can_be_made_again()
    {
        _time.SetUtcNow(Some.Noon.AddHours(-2));
        var model = await Put("model");
        await Put("nobody's");
        await Write(Ended("j1", LongAgo), Task(0, TaskPhase.Succeeded, End(output: model)));
        Assert.Equal(0, await Sweep());

        using var service = Service();
        Assert.Equal("nobody's".Length, await service.DropRemakeable(Cancel));
        Assert.Equal([model], Left());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_deletion_frees_at_once_what_no_other_job_names_or_is_about_to(bool isWhole)
    {
        _time.SetUtcNow(Some.Noon.AddMinutes(-1));
        await Write(Running(hasExited: false));
        string model = await Put("model"), scratch = await Put("scratch"), shared = await Put("shared");
        var resent = await Put("config");
        await Put("config");
        await Write(
            Ended("j1", LongAgo), Task(0, TaskPhase.Succeeded, WithWorking(End(model), scratch, shared, resent)),
            Ended("j10", LongAgo), Task(0, TaskPhase.Succeeded, End(output: shared), job: "j10"));
        _time.SetUtcNow(Some.Noon);
        using var service = Service();

        var part = isWhole ? DeletedPart.Job : DeletedPart.WorkingFiles;
        var order = new DeleteJob(new(part, DeletionReason.Person, "ada", Some.Noon));
        await new RecordingJobs(_store).Ask(Address.Of(Some.Job()), order, Cancel);
        service.Recorded(Some.Job());

        string[] others = isWhole ? [shared] : [shared, model];
        Assert.False(await service.CarryOut(Cancel));
        Assert.Equal([.. others.Append(resent).Order()], Left());
        _time.Advance(_options.FreshArtifacts);
        Assert.True(await service.CarryOut(Cancel));
        Assert.Equal([.. others.Order()], Left());
    }

    [Fact]
    public async Task A_size_limit_takes_working_files_before_older_outputs_and_records_it()
    {
        string model = await Put(Noise(1)), newer = await Put(Noise(2)), scratch = await Put(Noise(3));
        await Write(
            Ended("a", LongAgo), Task(0, TaskPhase.Succeeded, End(output: model), job: "a"),
            Ended("b", LongAgo.AddDays(1)), Task(0, TaskPhase.Succeeded, WithWorking(End(newer), scratch), job: "b"));

        _options.MaxArtifactBytes = 1_300_000;
        Assert.Equal((0, 1), (await Sweep(), await Sweep()));
        Assert.Equal([.. new[] { model, newer }.Order()], Left());
        _options.MaxArtifactBytes = 1 << 20;
        Assert.Equal((0, 1), (await Sweep(), await Sweep()));
        Assert.Equal([newer], Left());

        var jobs = await _store.Scan(new("job/", false), Cancel).ToList();
        Assert.Equal(
            [(DeletedPart.Files, SizeRule.Setting), (DeletedPart.WorkingFiles, SizeRule.Setting)],
            jobs.SelectMany(job => ((JobRow)job.Value.Row).Deletions).Select(one => (one.Part, one.By)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_output_goes_in_place_of_working_files_that_are_too_new(bool hasEnded)
    {
        _options.MaxArtifactBytes = 1 << 20;
        var model = await Put(Noise(1));
        if (hasEnded) _time.SetUtcNow(Some.Noon);
        await Write(
            Ended("a", LongAgo), Task(0, TaskPhase.Succeeded, End(output: model), job: "a"),
            hasEnded ? Ended("j1", Some.Noon) : Job(JobPhase.Active),
            Task(0, TaskPhase.Succeeded, WithWorking(End(), await Put(Noise(2)))));

        Assert.Equal((0, 0), (await Sweep(), await Sweep()));
    }

    [Fact]
    public async Task The_more_rows_a_region_has_the_more_rarely_it_is_asked()
    {
        _options.ReadPerPause = 10;
        var model = await Put("model");
        var rows = Enumerable.Range(0, 30).Select(i => Some.New(Task(i, TaskPhase.Succeeded, End(output: model))));
        await _peer.Store.Write([.. rows], Cancel);
        _time.SetUtcNow(Some.Noon);
        using var service = Service();

        for (var i = 0; i < 7; i++, _time.Advance(_options.SweepEvery)) await service.Sweep(Cancel);

        Assert.Equal(3, _peer.Questions);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_results_of_a_map_stay(bool isOwn)
    {
        string[] files = [await Put("merged"), await Put("large")];
        await Put("nobody's");
        var ranges = Array.ConvertAll(files, file => new RangeResults(0, 1, new("", Some.Region, file, 1)));
        StoredMachine[] rows =
        [
            Job(JobPhase.Active), new(new SegmentRow(Some.Job(), 0, 0, 0, [ranges[0]], LongAgo), []),
            new(new RangeRow(Some.Job(), 0, SegmentRow.Size, ranges[1], LongAgo), []),
        ];
        await (isOwn ? _store : _peer.Store).Write([.. rows.Select(Some.New)], Cancel);

        await Sweep();

        Assert.Equal([.. files.Order()], Left());
        Assert.Equal(2, (await Claims.Of(new(isOwn ? _store : _peer.Store, Cancel), Cancel)).Live.Length);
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
            Task(0, TaskPhase.Succeeded, End(output: ended), job: "over"), Ended("over", LongAgo),
            Guest(GuestPhase.Ended, null, End(output: made)));

        Assert.Equal(1, await Sweep());
        _said.Lines.Clear();
        Assert.Equal(1, await Sweep());

        Assert.Equal([.. new[] { upstream, input, weights, index, made }.Order()], Left());
        Assert.Equal(
            "Warning: Artifacts are over the limit of 1048576 bytes, but live jobs name all that is left: "
            + $"{_artifacts.TotalBytes} bytes. Raise retention.artifactBytes.",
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
        using var service = Service();
        return (await service.Sweep(Cancel)).Artifacts;
    }

    private RetentionService Service() => new(
        _options, _store, _time, _said, null, _artifacts.Local, peers: _peer.Claims,
        gateway: new RecordingJobs(_store));

    private static AttemptEnd WithWorking(AttemptEnd end, params string[] files) =>
        end with { WorkingFiles = [.. files.Select(file => new ArtifactRef(file, Some.Region, file, 1))] };

    private static StoredMachine Ended(string key, DateTimeOffset at) =>
        new((JobRow)Job(JobPhase.Succeeded).Row with { Job = Some.Job(key), EndedAt = at }, []);

    /// <summary>A node with an attempt that began before all files were uploaded.</summary>
    private static StoredMachine Running(bool hasExited)
    {
        var attempt = new AttemptId(new(Some.Job("runs"), 0), 1);
        var grant = new Grant(attempt, default, default, LongAgo.AddDays(-1), null, false, default)
        {
            ReleasedAt = hasExited ? LongAgo : null,
        };
        var node = new NodeRow { Node = new(Some.Region, "n1"), Epoch = default, Phase = default, Grants = [grant] };
        return new(node, []);
    }

    /// <summary>What was logged.</summary>
    private sealed class Said : ILogger<RetentionService>
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.AddRange(logLevel < LogLevel.Warning ? [] : [$"{logLevel}: {formatter(state, exception)}"]);
    }
}
