using Lepton.Agent.Tests.Kit;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Tests.Checkpoints;

/// <summary>The checkpoint folder of a stopped attempt holds neither the heartbeat up nor files open.</summary>
[IntegrationTier]
public sealed class StoppedAttemptTests : IAsyncDisposable
{
    private readonly Said _log = new();
    private readonly Bench _bench;

    public StoppedAttemptTests() => _bench = new(change: parts => parts with { Log = _log });

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    /// <summary>The scan logs the broken manifest, which the program removes as soon as it gets the signal.</summary>
    [Fact]
    public async Task The_folder_is_scanned_before_the_signal_but_not_by_the_caller_of_the_stop()
    {
        var attempt = await Begin("echo { >manifest.json; trap 'rm manifest.json; exit' TERM", every: null);
        using var isInStop = new ThreadLocal<bool>();
        var scans = new List<bool>();
        _log.Hears = line =>
        {
            if (line.Contains("is not kept yet", StringComparison.Ordinal)) scans.Add(isInStop.Value);
        };

        isInStop.Value = true;
        _bench.Host.Stop(attempt, AttemptEndCause.Preempted, TimeSpan.FromHours(1));
        isInStop.Value = false;
        await _bench.Reports.HasEnded(attempt);

        Assert.Equal([false], scans);
    }

    [Fact]
    public async Task Snapshots_are_closed_even_if_the_end_cannot_be_written()
    {
        _bench.Data.Slow = true;
        var attempt = await Begin(
            """mkdir ../end.json; echo 7 >state; echo '{"files":["state"]}' >m; mv m manifest.json""",
            TimeSpan.FromMilliseconds(100));
        await Within.Limit(_bench.Data.SlowPut, "the upload to begin");
        var state = FileCalls.StateOf(_bench.InTask(attempt, "checkpoint/state"))!.Value;
        Assert.Contains(DiskUse.OpenFiles(Environment.ProcessId), IsState);

        _bench.Host.Stop(attempt, AttemptEndCause.Cancelled, null);
        await _bench.Reports.HasEnded(attempt);

        Assert.DoesNotContain(DiskUse.OpenFiles(Environment.ProcessId), IsState);

        bool IsState(OpenFile file) => (file.Device, file.Inode) == (state.Device, state.Inode);
    }

    /// <summary>The log is shipped only once the agent follows the command.</summary>
    private async Task<AttemptId> Begin(string script, TimeSpan? every)
    {
        var assignment = _bench.Assignment(
            ["sh", "-c", $"cd $CHECKPOINT_DIR; {script}; echo ready; while :; do sleep 0.05; done"],
            task => task with { CheckpointEvery = every });
        _bench.Host.Start(assignment);
        await Within.So(() => _bench.Data.Log(assignment.Attempt) != "", "the program to be ready");
        return assignment.Attempt;
    }
}
