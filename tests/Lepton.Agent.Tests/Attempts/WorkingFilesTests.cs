using System.Collections.Immutable;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Tests.Attempts;

/// <summary>What a program writes in its working folder is kept apart from its outputs, or is named.</summary>
public sealed class WorkingFilesTests : IAsyncDisposable
{
    private static readonly WorkingFileShare s_alone = new(1, 1);

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("", AttemptEndCause.Completed)]
    [InlineData("exit 3", AttemptEndCause.ExitNonZero)]
    [InlineData("kill -KILL $$", AttemptEndCause.ExitNonZero)]
    public async Task New_files_are_kept_after_any_exit(string last, AttemptEndCause cause)
    {
        var end = await Run($"mkdir runs; echo m >runs/model.pt; touch -d 2001-01-01 old.txt; {last}");

        Assert.Equal((cause, null), (end.Cause, end.WorkingFilesNote));
        Assert.Equal(["old.txt", "runs/model.pt"], Names(end));
        Assert.Equal("m\n", Encoding.UTF8.GetString(_bench.Data.Artifacts[end.WorkingFiles!.Value[1].Sha256]));
        Assert.Empty(end.Artifacts);
    }

    [Fact]
    public async Task New_files_are_kept_after_a_stop()
    {
        var assignment = Assignment("echo m >model.pt; echo ready; exec sleep 600", s_alone);
        _bench.Host.Start(assignment);
        await Within.So(() => File.Exists(_bench.InTask(assignment.Attempt, "work/model.pt")), "the model");

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Cancelled, TimeSpan.FromSeconds(10));

        Assert.Equal(["model.pt"], Names(await _bench.Reports.HasEnded(assignment.Attempt)));
    }

    [Fact]
    public async Task The_saves_of_a_superseded_attempt_are_kept()
    {
        var assignment = Assignment("echo s >$CHECKPOINT_DIR/last.pt; echo m >model.pt; exec sleep 600", s_alone);
        _bench.Host.Start(assignment);
        await Within.So(() => File.Exists(_bench.InTask(assignment.Attempt, "work/model.pt")), "the model");

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Superseded, null);

        var end = await _bench.Reports.HasEnded(assignment.Attempt);
        Assert.Equal(["model.pt", "unsent-checkpoint/last.pt"], Names(end));
    }

    [Fact]
    public async Task Environments_outputs_and_checkpoints_are_left_out()
    {
        const string Script = """
            mkdir -p .git env/bin __pycache__ target conda/conda-meta hf_cache out
            touch .key .git/HEAD env/pyvenv.cfg env/bin/pip __pycache__/a.pyc target/CACHEDIR.TAG target/a conda/x
            ln -s /etc/hostname host; mkfifo pipe; touch hf_cache/blob out/last.ckpt result.json plot.png
            """;

        var end = await Run(Script, task => task with { Outputs = ["result.json"], CheckpointFolder = "out" });

        Assert.Equal([".git/HEAD", ".key", "hf_cache/blob", "host", "plot.png"], Names(end));
        Assert.Equal("result.json", Assert.Single(end.Artifacts).Name);
        Assert.Null(end.WorkingFilesNote);
        Assert.StartsWith("can be made again: __pycache__/, conda/", end.WorkingFilesLeftOut, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_task_that_keeps_no_working_files_has_their_deletion_recorded()
    {
        var assignment = Assignment("echo m >model.pt", share: null);
        var end = await _bench.Run(assignment);
        _bench.Host.Forget(assignment.Attempt);
        await _bench.Host.Drained();

        Assert.Equal((null, null), (end.WorkingFiles, end.WorkingFilesNote));
        var record = Assert.Single(File.ReadLines(Path.Combine(_bench.Folder, Deletions.RecordName)));
        Assert.EndsWith($" NotKept {_bench.TaskFolder(assignment.Attempt)}", record, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_task_of_a_large_array_keeps_all_its_files()
    {
        var end = await _bench.Run(Assignment("truncate -s 2M big.bin; touch a b c", new(1, 100_000)));

        Assert.Equal(["a", "b", "big.bin", "c"], Names(end));
    }

    [Fact]
    public async Task A_file_with_a_secret_is_only_named()
    {
        _bench.Data.SecretValues["TOKEN"] = "made-up-token";
        var secrets = ImmutableSortedDictionary<string, string>.Empty.Add("TOKEN", "hub");

        var end = await Run("echo key: $TOKEN >config.yaml; echo m >model.pt", t => t with { Secrets = secrets });

        Assert.Equal(["model.pt"], Names(end));
        Assert.StartsWith("may hold a secret: config.yaml; left on ", end.WorkingFilesNote, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_credential_file_is_only_named()
    {
        var end = await Run("echo '-----BEGIN PRIVATE KEY-----' >tls.key; echo k >kaggle.json; echo m >model.pt");

        Assert.Equal(["model.pt"], Names(end));
        Assert.StartsWith("may hold a secret: kaggle.json, tls.key; ", end.WorkingFilesNote, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("exit 143", 0)]
    [InlineData("kill -KILL $$", 1)]
    public async Task A_workspace_has_working_files_only_if_its_launcher_could_not_save(string last, int files)
    {
        var end = await Run(
            $"echo n >notes.txt; {last}", task => task with { Labels = task.Labels.Add("lepton.dev/interactive", "") });

        Assert.Equal(files, Names(end).Length);
    }

    [Fact]
    public async Task Many_files_are_named_by_a_list()
    {
        var end = await Run("for i in $(seq 100); do echo $i >$i.txt; done");

        var list = OutputList.In(end.WorkingFiles!.Value)!;
        Assert.Equal((WorkingFileList.InRecordAtMost, WorkingFileList.Name), (Names(end).Length, list.Name));
        using var content = new MemoryStream(_bench.Data.Artifacts[list.Sha256]);
        Assert.Equal(100, (await OutputList.Read(content, TestContext.Current.CancellationToken)).Length);
    }

    private static string[] Names(AttemptEnd end) => [.. (end.WorkingFiles ?? []).Select(file => file.Name)];

    private Assignment Assignment(
        string script, WorkingFileShare? share, Func<TaskTemplate, TaskTemplate>? more = null) =>
        _bench.Assignment(["sh", "-c", script], task => (more?.Invoke(task) ?? task) with { WorkingFiles = share });

    private Task<AttemptEnd> Run(string script, Func<TaskTemplate, TaskTemplate>? more = null) =>
        _bench.Run(Assignment(script, s_alone, more));
}
