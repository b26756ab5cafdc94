using System.IO.MemoryMappedFiles;
using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Tests.Kit;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Tests.Checkpoints;

/// <summary>An attempt has resumed if its program has read the checkpoint. Doubt never counts as "not read".</summary>
public sealed class ResumeWatchTests : IAsyncDisposable
{
    private readonly Bench _bench = new();
    private readonly AttemptFolder _folder;

    public ResumeWatchTests() => _folder = new(Path.Combine(_bench.Folder, "watched"));

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("read a.pt, save a.pt", CheckpointRead.Read)]
    [InlineData("map a.pt, save a.pt", CheckpointRead.Read)]
    [InlineData("read ../restore/a.pt, save a.pt", CheckpointRead.Read)]
    [InlineData("rename a.pt, read a.pt.old, save a.pt", CheckpointRead.Unknown)]
    [InlineData("save initial.pt, read a.pt", CheckpointRead.Doubtful)]
    [InlineData("write step.pt, backup a.pt, save a.pt", CheckpointRead.Doubtful)]
    [InlineData("backup a.pt, save a.pt", CheckpointRead.Doubtful)]
    [InlineData("read a.pt, backup a.pt, save a.pt", CheckpointRead.Read)]
    [InlineData("append seed.pt, read a.pt, save a.pt", CheckpointRead.Read)]
    [InlineData("read labels.pkl, save b.pt", CheckpointRead.Doubtful, "us-east", "labels.pkl a.pt")]
    [InlineData("read metrics.csv, save b.pt", CheckpointRead.Unread, "us-east", "a.pt metrics.csv")]
    [InlineData("read results.csv", CheckpointRead.Read, "us-east", "labels.pkl results.csv")]
    [InlineData("read md.cpt, save md.cpt", CheckpointRead.Read, "us-east", "md.cpt traj.xtc")]
    [InlineData("save a.pt, read a.pt", CheckpointRead.Unread)]
    [InlineData("save b.pt, save c.pt, read a.pt", CheckpointRead.Unread)]
    [InlineData("read args.yaml, append train.log, read train.log, save b.pt", CheckpointRead.Unread)]
    [InlineData("save args.yaml, save labels.cache, append small.pt", CheckpointRead.NotYet)]
    [InlineData("read args.yaml, save args.yaml, save b.pt", CheckpointRead.Unknown)]
    [InlineData("save b.pt, read a.pt", CheckpointRead.Unread, "eu-west")]
    [InlineData("save new.yaml, read a.pt, save b.pt", CheckpointRead.Unknown, "eu-west")]
    [InlineData("save args.yaml, save b.pt", CheckpointRead.NotYet, "us-east", "args.yaml")]
    internal async Task What_the_program_does_decides(
        string program, CheckpointRead expected, string from = "us-east", string files = "args.yaml a.pt train.log")
    {
        var (watch, reports) = Watch(from, Restore(files));
        using var closing = watch;
        await watch.BeforeStart(TestContext.Current.CancellationToken);
        foreach (var step in program.Split(", ").Select(step => step.Split(' ')))
        {
            Do(step[0], step[1]);
            if (step[0] is "save" or "append") reports.Completed(new(default, default));
            if (step[0] != "write") watch.Poll();
        }

        // An older kernel shows no mappings on a file system without access times.
        using var kernel = ResumeWatch.ReadsIn(_folder);
        kernel.Watch(["args.yaml"]);
        if (!kernel.MayHaveMissed || reports.Read != CheckpointRead.Unknown) Assert.Equal(expected, reports.Read);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reads_are_unknown_after_an_adoption_or_if_a_file_cannot_be_watched(bool isAdopted)
    {
        var (watch, reports) = Watch("us-east", Restore("a.pt b.pt"));
        using var closing = watch;
        Do("rename", "b.pt");
        if (!isAdopted) await watch.BeforeStart(TestContext.Current.CancellationToken);
        watch.Started(null!);
        Do("save", "a.pt");

        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", default);

        Assert.Equal(CheckpointRead.Unknown, (await watch.Ended(end, null!, CancellationToken.None)).Read);
        Assert.Equal(CheckpointRead.Unknown, reports.Read);
    }

    [Theory]
    [InlineData("read", CheckpointRead.Doubtful)]
    [InlineData("read save", CheckpointRead.Read)]
    internal async Task A_program_that_fails_before_it_saves_may_have_failed_to_load(
        string actions, CheckpointRead expected)
    {
        var (watch, _) = Watch("us-east", Restore("a.pt"));
        using var closing = watch;
        await watch.BeforeStart(TestContext.Current.CancellationToken);
        foreach (var action in actions.Split(' ')) Do(action, "a.pt");

        var end = AttemptEnd.Bare(AttemptEndCause.ExitNonZero, "", default);

        Assert.Equal(expected, (await watch.Ended(end, null!, CancellationToken.None)).Read);
    }

    /// <summary>The new size shows at once, but the event of a large file comes much later.</summary>
    [Theory]
    [InlineData(0, CheckpointRead.Unread)]
    [InlineData(100, CheckpointRead.Unknown)]
    internal async Task The_agent_may_look_at_a_file_that_is_being_truncated(long seenBytes, CheckpointRead expected)
    {
        var files = Restore("a.pt");
        var (watch, reports) = Watch("us-east", files);
        using var closing = watch;
        await watch.BeforeStart(TestContext.Current.CancellationToken);
        var isKernelBlind = reports.Read == CheckpointRead.Unknown;

        watch.BeforeAgentReads(files[0].State with { SizeBytes = seenBytes });
        Do("save", "a.pt");
        reports.Completed(new(default, default));

        Assert.Equal(isKernelBlind ? CheckpointRead.Unknown : expected, reports.Read);
    }

    [Fact]
    public void On_older_kernels_a_mapping_is_seen_by_its_access_time_or_counts_as_missed()
    {
        using var reads = ResumeWatch.ReadsIn(_folder);
        reads.UsesAccessTimes = true;
        reads.Watch(Restore("a.pt b.pt").Select(part => part.Name));
        Do("map", "a.pt");
        reads.Update();
        Assert.Equal(reads.MayHaveMissed ? [] : ["a.pt"], reads.Read);

        Do("map", "../restore/b.pt");
        reads.Update();
        Assert.True(reads.MayHaveMissed);
    }

    private (ResumeWatch, SaveReports) Watch(string from, List<CheckpointPart> files)
    {
        var given = _bench.Assignment(["true"]);
        var reports = new SaveReports(given.Attempt, _folder, _bench.Reports);
        var run = given.Run with { RestoreFrom = $"{from}/ab" };
        return (new(run, new("us-east"), _folder, () => files, reports), reports);
    }

    private List<CheckpointPart> Restore(string names) => [.. names.Split(' ').Select((name, age) =>
    {
        foreach (var top in (string[])[_folder.Restore, _folder.Checkpoint])
        {
            var path = Path.Combine(Directory.CreateDirectory(top).FullName, name);
            File.WriteAllBytes(path, new byte[100]);
            File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddDays(age));
            File.SetLastAccessTimeUtc(path, DateTime.UnixEpoch);
        }

        return new CheckpointPart(name, FileCalls.StateOf(Path.Combine(_folder.Checkpoint, name))!.Value);
    })];

    private static void Copy(string from, string to)
    {
        using var source = File.OpenRead(from);
        using var target = File.Create(to);
        source.CopyTo(target);
    }

    private void Do(string action, string name)
    {
        var path = Path.Combine(_folder.Checkpoint, name);
        if (action == "read") File.ReadAllBytes(path);
        if (action == "backup") Copy(path, $"{path}.bak");
        if (action is "save" or "write") File.WriteAllBytes(path, new byte[100]);
        if (action == "append") File.AppendAllText(path, "line");
        if (action == "rename") File.Move(path, $"{path}.old");
        if (action != "map") return;
        using var file = MemoryMappedFile.CreateFromFile(path, FileMode.Open, null, 0, MemoryMappedFileAccess.Read);
        file.CreateViewAccessor(0, 0, MemoryMappedFileAccess.Read).Dispose();
    }
}
