using Lepton.Agent.Checkpoints;
using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Tests.Checkpoints;

/// <summary>Checkpoints whose upload lasts until the test lets it end.</summary>
[IntegrationTier]
public sealed class LargeCheckpointTests : IAsyncDisposable
{
    private const string Functions = """
        work=$PWD; cd "$CHECKPOINT_DIR"
        save() { { echo "$1"; head -c 17000000 /dev/zero; } >"$work/new"; mv "$work/new" "step-$1"; }
        hold() { echo r >"$work/ready"; until [ -e "$work/go" ]; do sleep 0.05; done; }

        """;

    private readonly Bench _bench = new(devices: new Attempts.OverrunTests.Strict(null));
    private readonly TaskCompletionSource _upload = new();

    private Reports Reports => _bench.Reports;

    public ValueTask DisposeAsync()
    {
        _upload.TrySetResult();
        return _bench.DisposeAsync();
    }

    [Fact]
    public async Task A_set_that_is_deleted_during_its_upload_is_kept_and_the_lag_is_reported()
    {
        _bench.Data.Gate = _upload.Task;
        var attempt = await Begin(Script("save 1; hold; save 2; rm step-1; exec sleep 600"));
        await Within.So(() => _bench.Data.Asked > 0, "the upload");
        await File.WriteAllTextAsync(_bench.InTask(attempt, "work/go"), "");
        await Within.So(() => Reports.Problem == CheckpointProblem.UploadLags, "the lag");

        _upload.SetResult();

        await Within.So(() => Reports.Checkpoints(attempt).Count >= 2 && Reports.Problem is null, "both sets");
        Assert.Equal("1\n", await Resume(Reports.Checkpoints(attempt)[0].Reference, "head -1 step-*"));
    }

    [Fact]
    public async Task A_complete_set_outlasts_its_deletion_and_a_crash_before_its_upload()
    {
        var attempt = await Begin(Script("save 1; hold; rm step-1; kill -9 $$", every: 600));
        await Within.So(() => !Reports.Saves.IsEmpty, "the save");

        await File.WriteAllTextAsync(_bench.InTask(attempt, "work/go"), "");

        Assert.Equal("1\n", await Resume((await Reports.HasEnded(attempt)).CheckpointRef!, "head -1 step-*"));
    }

    [Fact]
    public async Task Devices_are_released_at_the_exit_and_the_node_does_not_download_what_it_wrote()
    {
        _bench.Data.Gate = _upload.Task;
        var saving = Script("trap 'save 1; exit 143' TERM; hold", every: 600);
        var attempt = await Begin(saving with { Devices = [new("GPU-0", new Epoch(1), DeviceAsk.Whole, 1)] });

        _bench.Host.Stop(attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));
        await Within.So(() => !Reports.Exits.IsEmpty, "the release");
        Assert.False(Reports.IsEnded(attempt));
        _upload.SetResult();

        var end = await Reports.HasEnded(attempt);
        _bench.Host.Forget([attempt]);
        await _bench.Host.Drained();
        Assert.Equal("1\n", await Resume(end.CheckpointRef!, "echo 2 >step-1; head -1 $RESTORE_FROM/step-1"));
        Assert.Equal(1, _bench.Data.Fetched);       // This was the index.
    }

    [Fact]
    public async Task A_prefetched_set_is_downloaded_once_and_takes_the_space_of_one_copy()
    {
        var set = Stored(17_000_000, _bench.Data.Keep(new byte[17_000_000]));
        var next = _bench.Assignment(
            ["sh", "-c", $"du -sm {_bench.Folder} | cut -f1"],
            task => task with { CheckpointFolder = "out" },
            run => run with { RestoreFrom = set });

        Assert.Equal(PrefetchPhase.Done, (await Prefetch(next.Run)).Phase);
        await _bench.Run(next);

        Assert.InRange(int.Parse(_bench.Data.Log(next.Attempt).TrimEnd().Split('\n')[^1], null), 16, 24);
        Assert.Equal(3, _bench.Data.Fetched);       // The index comes twice.
    }

    [Fact]
    public async Task A_set_that_does_not_fit_the_disk_is_refused_before_its_download()
    {
        var state = await Prefetch(Script("").Run with { RestoreFrom = Stored(1L << 52, new string('0', 64)) });

        Assert.Equal((PrefetchPhase.Failed, 1), (state.Phase, _bench.Data.Fetched));
        Assert.Contains("on the disk of this node", state.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_save_that_outlasts_the_grace_period_names_the_value_to_set()
    {
        var attempt = await Begin(Script("trap 'exec >state; echo half; echo r >$work/saves; sleep 600' TERM; hold"));

        _bench.Host.Stop(attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));
        await Within.Line(_bench.InTask(attempt, "work/saves"));
        _bench.Host.Stop(attempt, AttemptEndCause.Preempted, null);

        var end = await Reports.HasEnded(attempt);
        Assert.Contains("Set preemption.graceSeconds: 10", end.Message, StringComparison.Ordinal);
    }

    private string Stored(long bytes, string sha256) =>
        $"us-east/{_bench.Data.Keep(AgentJson.Write(new CheckpointIndex(0, [new("weights", sha256, bytes, null)])))}";

    private async Task<PrefetchState> Prefetch(RunSpec run)
    {
        _bench.Host.Prefetches.Start(new(RestoreSpec.Of(run, 0), default));
        await Within.So(() => Reports.Prefetch is { Phase: not PrefetchPhase.Downloading }, "the prefetch");
        return Reports.Prefetch!;
    }

    private Assignment Script(string script, double every = 0.2) => _bench.Assignment(
        ["sh", "-c", Functions + script],
        task => task with { CheckpointEvery = TimeSpan.FromSeconds(every), Grace = TimeSpan.FromTicks(1) });

    private async Task<AttemptId> Begin(Assignment assignment)
    {
        _bench.Host.Start(assignment);
        await Reports.HasStarted(assignment.Attempt);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));
        return assignment.Attempt;
    }

    private async Task<string> Resume(string set, string script)
    {
        var next = Script(script);
        await _bench.Run(next with { Run = next.Run with { RestoreFrom = set } });
        return _bench.Data.Log(next.Attempt);
    }
}
