using System.Collections.Immutable;
using System.Text;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class OutputTests
{
    private static readonly TaskId Task0 = new(FakeFleet.Job, 0);

    private readonly FakeFleet _fleet = new();
    private readonly List<string> _opened = [];

    private ClusterLepton Client(Func<ArtifactRef, Stream>? open = null) => _fleet.Client((artifact, _) =>
    {
        _opened.Add(artifact.Name);
        return Task.FromResult(open?.Invoke(artifact) ?? new MemoryStream(Encoding.UTF8.GetBytes($"{artifact.Name} of {artifact.Region}")));
    });

    private void Put(params ImmutableArray<ArtifactRef> outputs) => _fleet.Put(
        FakeFleet.AJob(),
        FakeFleet.ARow(Task0, TaskPhase.Succeeded, FakeFleet.AnAttempt(1, FakeFleet.West, AttemptEnd.Bare(AttemptEndCause.Completed, "", FakeFleet.Noon) with { Artifacts = outputs })));

    private static ArtifactRef AnOutput(string name) => new(name, FakeFleet.West, "ab", 16);

    [Fact]
    public async Task Opens_an_output_by_its_name_from_any_place()
    {
        Put(AnOutput("a"), AnOutput("model"));
        await using var output = await Client().OpenOutputAsync(Task0.ToString(), "model", 6);
        Assert.Equal(("of eu-west", "ab", 16L), (await new StreamReader(output.Content).ReadToEndAsync(), output.Sha256, output.SizeBytes));
    }

    [Fact]
    public async Task Reads_the_list_of_very_many_once_for_all_that_are_fetched_after_each_other()
    {
        var all = Enumerable.Range(0, 1000).Select(i => AnOutput($"shard-{i}")).ToImmutableArray();
        Put(all[0], new ArtifactRef(OutputList.Name, FakeFleet.West, "cd", 7) { Listed = 1000 });
        var client = Client(artifact => new MemoryStream(artifact.Listed > 0 ? OutputList.Write(all) : []));
        foreach (var name in new[] { "shard-0", "shard-500", "shard-999" }) await using (await client.OpenOutputAsync(Task0.ToString(), name)) { }
        Assert.Equal(["shard-0", OutputList.Name, "shard-500", "shard-999"], _opened);
        _fleet.Time.Advance(TimeSpan.FromMinutes(2));
        await using (await client.OpenOutputAsync(Task0.ToString(), "shard-7")) { }
        Assert.Equal(2, _opened.Count(name => name == OutputList.Name));
    }

    [Fact]
    public async Task Working_files_of_all_attempts_are_served_beside_the_outputs()
    {
        ArtifactRef File(string name, string hash) => AnOutput(name) with { Sha256 = hash };
        ImmutableArray<ArtifactRef> listed = [File("plot", "old"), File("log", "l"), File("only-listed", "o")];
        var bare = AttemptEnd.Bare(AttemptEndCause.Completed, "", FakeFleet.Noon);
        var first = bare with
        {
            WorkingFiles = [listed[0], File(WorkingFileList.Name, "cd") with { Listed = 3 }],
            WorkingFilesNote = "not sent: big",
        };
        var last = bare with
        {
            Artifacts = [File("config", "out"), File("model", "m")],
            WorkingFiles = [File("config", "work"), File("model", "m"), File("plot", "new"), File("log/1", "l1")],
        };
        var row = FakeFleet.ARow(
            Task0,
            TaskPhase.Succeeded,
            FakeFleet.AnAttempt(1, FakeFleet.West, first),
            FakeFleet.AnAttempt(2, FakeFleet.West, last));
        _fleet.Put(FakeFleet.AJob(), row);
        var client = Client(file => new MemoryStream(file.Listed > 0 ? OutputList.Write(listed) : []));

        var task = await client.GetTaskAsync(Task0.ToString());

        Assert.Equal(["config", "model"], task.Artifacts.Select(file => file.Name));
        Assert.Equal(
            ["working-folder/config work", "working-folder/log l", "log/1 l1", "only-listed o", "plot new"],
            task.WorkingFiles!.Value.Select(file => $"{file.Name} {file.Sha256}"));
        Assert.Equal("attempt 1: not sent: big", task.WorkingFilesNote);
        foreach (var file in task.Artifacts.Concat(task.WorkingFiles.Value))
        {
            await using var content = await client.OpenOutputAsync(task.Id, file.Name);
            Assert.Equal(file.Sha256, content.Sha256);
        }
    }

    [Fact]
    public async Task Outputs_of_an_earlier_attempt_stay_until_an_output_replaces_them()
    {
        static ArtifactRef File(string name, string hash) => new(name, FakeFleet.West, hash, 1);
        ImmutableArray<ArtifactRef> listed = [File("model", "old"), File("notes", "n"), File("epoch-1", "e")];
        var bare = AttemptEnd.Bare(AttemptEndCause.Completed, "", FakeFleet.Noon);
        var first = bare with { Artifacts = [listed[0], File(OutputList.Name, "cd") with { Listed = 3 }] };
        var last = bare with
        {
            Artifacts = [File("model", "new")],
            WorkingFiles = [File("notes", "work"), File("latest", "none") with { Link = "notes" }],
        };
        AttemptRecord[] attempts =
            [FakeFleet.AnAttempt(1, FakeFleet.West, first), FakeFleet.AnAttempt(2, FakeFleet.West, last)];
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(Task0, TaskPhase.Succeeded, [.. attempts]));
        var client = Client(file => new MemoryStream(file.Listed > 0 ? OutputList.Write(listed) : []));

        var task = await client.GetTaskAsync(Task0.ToString());

        Assert.Equal("new", Assert.Single(task.Artifacts).Sha256);
        Assert.Equal(
            ["epoch-1 e", "latest working-folder/notes", "working-folder/notes work", "notes n"],
            task.WorkingFiles!.Value.Select(file => $"{file.Name} {file.Link ?? file.Sha256}"));
        foreach (var file in task.WorkingFiles.Value)
        {
            await using var content = await client.OpenOutputAsync(task.Id, file.Name);
            Assert.Equal(file.Sha256, content.Sha256);
        }
    }

    [Fact]
    public async Task Names_what_there_is_where_the_name_is_wrong_and_the_region_that_does_not_give_it()
    {
        Put(AnOutput("model.zip"));
        var wrong = await Assert.ThrowsAsync<LeptonException>(() => Client().OpenOutputAsync(Task0.ToString(), "modle.zip"));
        Assert.Equal((ProblemCodes.NotFound, "It has model.zip."), (wrong.Code, wrong.Problem.Hint));
        var away = await Assert.ThrowsAsync<LeptonException>(
            () => Client(_ => throw new StoreUnavailableException("connection refused", false)).OpenOutputAsync(Task0.ToString(), "model.zip"));
        Assert.Equal(ProblemCodes.RegionUnreachable, away.Code);
        Assert.Contains("eu-west", away.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Are_served_by_a_region_of_its_residency_only()
    {
        var job = FakeFleet.AJob(id: new JobId(FakeFleet.West, "01AAAAAAAAAAAAAAAAAAAAAAAA"));
        _fleet.Put(job with { Spec = job.Spec with { Residency = new Residency(["eu-*"], [FakeFleet.West]) } });
        var failed = await Assert.ThrowsAsync<LeptonException>(() => Client().OpenOutputAsync($"{job.Job}/0", "a"));
        Assert.Equal(ProblemCodes.ResidencyForbids, failed.Code);
        Assert.Empty(_opened);
    }
}
