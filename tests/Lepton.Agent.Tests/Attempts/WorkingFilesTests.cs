using System.Collections.Immutable;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Linux;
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
        Assert.StartsWith("can be made again: __pycache__/, conda/", end.WorkingFilesNote, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_task_without_a_share_keeps_and_says_nothing()
    {
        var end = await _bench.Run(Assignment("echo m >model.pt", share: null));

        Assert.Equal((null, null), (end.WorkingFiles, end.WorkingFilesNote));
    }

    [Fact]
    public async Task A_task_of_an_array_names_what_exceeds_its_share()
    {
        var end = await _bench.Run(Assignment("truncate -s 2M big.bin; echo 1 >score.txt", new(1, 5000)));

        Assert.Equal(["score.txt"], Names(end));
        Assert.Equal(
            (AttemptEndCause.Completed, "beyond the task's limit of 2 files and 1 MiB: big.bin"),
            (end.Cause, end.WorkingFilesNote));
        Assert.False(Directory.Exists(Path.Combine(_bench.Folder, "unsent")));
    }

    [Theory]
    [InlineData(25, false)]
    [InlineData(0, true)]
    public async Task What_a_lone_task_cannot_upload_stays_until_its_time_is_over_or_the_disk_fills(
        int hours, bool isFull)
    {
        var assignment = Assignment("truncate -s 6G huge.bin", s_alone);
        var end = await _bench.Run(assignment);
        _bench.Host.Forget(assignment.Attempt);
        await _bench.Host.Drained();

        var aside = end.WorkingFilesNote!.Split("stay on us-east/n01 for 24 hours, unless its disk fills, in ")[1];
        UnsentOutputs.RemoveOld(_bench.Folder, _ => false);
        Assert.Equal(6L << 30, new FileInfo(Path.Combine(aside, "huge.bin")).Length);
        Directory.SetLastWriteTimeUtc(aside, DateTime.UtcNow.AddHours(-hours));
        UnsentOutputs.RemoveOld(_bench.Folder, _ => isFull);
        Assert.False(Directory.Exists(aside));
    }

    [Fact]
    public async Task A_file_with_a_secret_is_only_named()
    {
        _bench.Data.SecretValues["TOKEN"] = "made-up-token";
        var secrets = ImmutableSortedDictionary<string, string>.Empty.Add("TOKEN", "hub");

        var end = await Run("echo key: $TOKEN >config.yaml; echo m >model.pt", t => t with { Secrets = secrets });

        Assert.Equal(["model.pt"], Names(end));
        Assert.Equal("may hold a secret: config.yaml", end.WorkingFilesNote);
    }

    [Fact]
    public async Task A_credential_file_is_only_named()
    {
        var end = await Run("echo '-----BEGIN PRIVATE KEY-----' >tls.key; echo k >kaggle.json; echo m >model.pt");

        Assert.Equal(["model.pt"], Names(end));
        Assert.Equal("may hold a secret: tls.key, kaggle.json", end.WorkingFilesNote);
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

    [Fact]
    public void A_dataset_does_not_displace_an_older_model()
    {
        List<LeftEntry> files =
            [Of("model.pt", 50, 1), Of("huge", 500, 9), .. Enumerable.Range(2, 5).Select(i => Of($"data/{i}", 1, i))];

        Assert.Equal(["model.pt", "data/6", "data/5"], WorkingFiles.Choose(files, (100, 3)).Select(file => file.Name));

        static LeftEntry Of(string name, long size, long at) =>
            new(name, new(FileKind.File, size, 0, 0, at, at));
    }

    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(3, 100_000, 0)]
    [InlineData(2, 64, 64)]
    [InlineData(1, 40, 4)]
    public void The_tasks_of_a_job_stay_within_its_limit(int steps, int tasks, int gang)
    {
        var limits = Enumerable.Range(0, tasks)
            .Select(i => new WorkingFileShare(steps, tasks).LimitOf(gang, i % Math.Max(1, gang) == 0)).ToList();

        Assert.InRange(steps * limits.Sum(limit => limit.Bytes), 4.99 * (1L << 30), WorkingFileShare.BytesOfJob);
        Assert.InRange(steps * limits.Sum(limit => limit.Files), 0, WorkingFileShare.FilesOfJob);
    }

    private static string[] Names(AttemptEnd end) => [.. (end.WorkingFiles ?? []).Select(file => file.Name)];

    private Assignment Assignment(
        string script, WorkingFileShare? share, Func<TaskTemplate, TaskTemplate>? more = null) =>
        _bench.Assignment(["sh", "-c", script], task => (more?.Invoke(task) ?? task) with { WorkingFiles = share });

    private Task<AttemptEnd> Run(string script, Func<TaskTemplate, TaskTemplate>? more = null) =>
        _bench.Run(Assignment(script, s_alone, more));
}
