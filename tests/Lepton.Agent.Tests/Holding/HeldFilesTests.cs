using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Holding;
using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Agent.Tests.Holding;

/// <summary>A node keeps working files until their task knows them to be in the store.</summary>
public sealed class HeldFilesTests : IAsyncDisposable
{
    private static readonly HeldOptions s_small = new() { Batch = (2, 1 << 20), InRecord = 4, InList = 3 };

    private readonly Bench _bench = new(change: parts =>
        parts with { Held = new(parts.StateFolder, parts.Node, parts.Data, s_small) });

    private HeldFiles _held;
    private AttemptId _attempt;

    public HeldFilesTests() => _held = _bench.Parts.Held;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string[] OnDisk =>
        [.. Directory.GetFiles(Path.Combine(_bench.Folder, "held"), "*.pt", SearchOption.AllDirectories)];

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task Files_wait_for_space_through_a_restart_and_are_served_meanwhile()
    {
        _bench.Data.NoSpace = "the disk is full";
        var file = Assert.Single((await Run("echo model >m.pt")).WorkingFiles!.Value);
        var disk = _held.Totals.Disk;

        Restart();
        await Step();

        Assert.Equal(new HeldPlace(_held.Node, disk, _attempt), file.Held);
        Assert.Equal(new HeldTotals(disk, 1, 6, "the disk is full"), _held.Totals);
        Assert.Equal(("model\n", "del\n"), (await Served(file), await Served(file, "bytes=2-")));
        Assert.Empty(_bench.Data.Artifacts);

        _bench.Data.NoSpace = null;
        await Step();

        Assert.Equal([file with { Held = null }], _bench.Data.Recorded[_attempt]);
        Assert.Equal("model\n"u8, _bench.Data.Artifacts[file.Sha256]);
        Assert.Equal(new HeldTotals(disk, 0, 0, null), _held.Totals);
        Assert.Empty(OnDisk);
    }

    [Fact]
    public async Task Uploaded_files_stay_until_their_task_has_recorded_them()
    {
        _bench.Data.NoRecord = "the task is not known";
        Assert.Null(Assert.Single((await Run("echo model >m.pt")).WorkingFiles!.Value).Held);

        await Step();

        Assert.Single(OnDisk);
        Assert.Equal((1, "the task is not known"), (_held.Totals.Attempts, _held.Totals.Why));
    }

    [Fact]
    public async Task The_folder_of_an_attempt_stays_until_its_task_knows_of_its_outputs()
    {
        var told = await Run("echo model >$LEPTON_OUTPUT_DIR/m.pt");
        Assert.Equal(told.Artifacts, _bench.Data.Recorded[_attempt]);
        Assert.False(File.Exists(_bench.InTask(_attempt, "out/m.pt")));

        _bench.Data.NoRecord = "the owner is away";
        await Run("echo model >$LEPTON_OUTPUT_DIR/m.pt");

        Assert.True(File.Exists(_bench.InTask(_attempt, "out/m.pt")));
    }

    [Fact]
    public async Task Uploads_that_were_swept_before_their_task_heard_of_them_are_sent_again()
    {
        _bench.Data.NoRecord = "the owner is away";
        var file = Assert.Single((await Run("echo model >m.pt")).WorkingFiles!.Value);
        await Step();

        _bench.Data.Artifacts.Clear();
        _bench.Data.NoRecord = null;
        await Step();
        Assert.Single(OnDisk);
        await Step();

        Assert.Equal("model\n"u8, _bench.Data.Artifacts[file.Sha256]);
        Assert.Empty(OnDisk);
    }

    [Fact]
    public async Task An_undeclared_output_that_may_hold_a_secret_stays_on_the_node()
    {
        var end = await Run("cd $LEPTON_OUTPUT_DIR; echo '-----BEGIN PRIVATE KEY-----' >tls.key; : >done", "done");
        await Step();

        Assert.DoesNotContain(_bench.Data.Artifacts.Values, content => content.Length > 0);
        Assert.StartsWith("may hold a secret: tls.key; left on", end.WorkingFilesNote, StringComparison.Ordinal);
        Assert.Single(Directory.GetFiles(Path.Combine(_bench.Folder, "held"), "tls.key", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task The_node_serves_the_lists_that_the_region_has_not_taken()
    {
        _bench.Data.NoSpace = "full";
        _bench.Data.WhilePut = () => throw new StoreUnavailableException("full", false);
        var end = await Run("for i in 1 2 3 4 5 6; do echo $i >$i.pt; done; ln -s 1.pt link");

        var contents = new List<string>();
        foreach (var list in end.WorkingFiles!.Value.Where(file => file.Listed > 0))
        {
            using var listed = new MemoryStream(Encoding.UTF8.GetBytes(await Served(list)));
            foreach (var file in await OutputList.Read(listed, Cancel)) contents.Add(file.Link ?? await Served(file));
        }

        Assert.Equal(["1\n", "2\n", "3\n", "4\n", "5\n", "6\n", "1.pt"], contents);
    }

    [Fact]
    public async Task A_task_hears_which_files_have_moved_before_the_store_filled()
    {
        _bench.Data.NoSpace = "full";
        await Run("echo 1 >a.pt; echo 22 >b.pt; echo 333 >c.pt");
        (_bench.Data.NoSpace, _bench.Data.WhilePut) = (null, () => _bench.Data.NoSpace = "full");

        await Step();

        Assert.Equal(["c.pt"], _bench.Data.Recorded[_attempt].Where(f => f.Held is not null).Select(f => f.Name));
        Assert.Equal(3, _bench.Data.Recorded[_attempt].Length);
    }

    [Fact]
    public async Task An_end_in_a_hurry_names_the_files_and_their_hashes_follow()
    {
        _bench.Host.KeepUntil(_bench.Clock.GetUtcNow());
        var file = Assert.Single((await Run("echo model >m.pt")).WorkingFiles!.Value);
        _bench.Data.NoSpace = "full";

        await Step();

        Assert.Equal(("m.pt", 6, ""), (file.Name, file.SizeBytes, file.Sha256));
        Assert.Equal("model\n", await Served(Assert.Single(_bench.Data.Recorded[_attempt])));
    }

    [Fact]
    public async Task A_file_that_somebody_removes_from_the_node_is_told_as_lost()
    {
        _bench.Data.NoSpace = "full";
        await Run("echo 1 >a.pt; echo 22 >b.pt");
        File.Delete(OnDisk.Min()!);
        _bench.Data.NoSpace = null;

        await Step();

        Assert.Equal(
            [("b.pt", null), ("a.pt", true)], _bench.Data.Recorded[_attempt].Select(f => (f.Name, f.Held?.IsLost)));
    }

    [Fact]
    public async Task Files_that_cannot_be_linked_keep_the_folder_of_their_attempt()
    {
        _bench.Data.NoSpace = "full";
        var end = await Run("echo model >m.pt; cd ..; touch ../../held/$(basename $(pwd))");
        var file = Assert.Single(end.WorkingFiles!.Value);

        Assert.Equal("model\n", await Served(file));

        _bench.Data.NoSpace = null;
        await Step();

        Assert.Equal("model\n"u8, _bench.Data.Artifacts[file.Sha256]);
        Assert.False(Directory.Exists(_bench.TaskFolder(_attempt)));
    }

    [Fact]
    public async Task A_credential_file_stays_on_the_node_until_its_job_is_deleted_and_keeps_no_machine()
    {
        var end = await Run("echo k >kaggle.json; echo model >m.pt");
        var key = Path.Combine(end.WorkingFilesNote!.Split("left on us-east/n01 in ")[1], "work/kaggle.json");

        await Step();
        Restart();
        await Step();

        Assert.Equal(("k\n", 0), (await File.ReadAllTextAsync(key, Cancel), _held.Totals.Attempts));
        Assert.Equal("model\n"u8, Assert.Single(_bench.Data.Artifacts).Value);
        Assert.Empty(OnDisk);

        _bench.Data.DeletedJobs.Add(_attempt.Task.Job);
        await Step();

        Assert.False(File.Exists(key));
    }

    [Fact]
    public async Task Files_of_a_deleted_job_go_with_a_record()
    {
        _bench.Data.NoSpace = "full";
        await Run("echo model >m.pt");
        _bench.Data.DeletedJobs.Add(_attempt.Task.Job);

        await Step();

        Assert.Equal((0, 0), (OnDisk.Length, _held.Totals.Attempts));
        Assert.EndsWith(
            $" Ordered the working files of {_attempt}, deleted by ada",
            Assert.Single(File.ReadLines(Path.Combine(_bench.Folder, Deletions.RecordName))),
            StringComparison.Ordinal);
    }

    private void Restart() => _held = new(_bench.Folder, _held.Node, _bench.Data, s_small);

    private Task Step() => new HeldMover(_held, _bench.Data).Step(Cancel);

    private async Task<AttemptEnd> Run(string script, params string[] outputs)
    {
        var assignment = _bench.Assignment(
            ["sh", "-c", script], task => task with { WorkingFiles = new(1, 1), Outputs = [.. outputs] });
        var end = await _bench.Run(assignment);
        _bench.Host.Forget(_attempt = assignment.Attempt);
        await _bench.Host.Drained();
        return end;
    }

    private async Task<string> Served(ArtifactRef file, string? range = null)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = "GET" }, Response = { Body = body } };
        http.Request.QueryString = QueryString.Create("attempt", $"{_attempt}");
        http.Request.Headers.Range = range;
        await HeldRoute.Serve(http, _held, file.Sha256);
        Assert.Equal(range is null ? 200 : 206, http.Response.StatusCode);
        return Encoding.UTF8.GetString(body.ToArray());
    }
}
