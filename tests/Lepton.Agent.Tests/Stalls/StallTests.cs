using Lepton.Agent.Lifecycle;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Stalls;

[IntegrationTier]
public sealed class StallTests : IAsyncDisposable
{
    private static readonly ProgressPolicy s_policy = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1));

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("echo loss 0.5 1 >>$LEPTON_METRICS_FILE")]
    [InlineData("echo state >$CHECKPOINT_DIR/state")]
    public async Task A_step_or_a_checkpoint_is_progress(string advance)
    {
        var attempt = await Start(_bench.Host, $"until [ -e go ]; do sleep 0.05; done; {advance}; sleep 600", s_policy);
        await Inactive(hasProgressed: false);

        await File.WriteAllTextAsync(_bench.InTask(attempt, "work/go"), "");
        await Inactive(hasProgressed: true);

        _bench.Host.Pause(attempt);
        await Within.So(() => _bench.Reports.Activity.Last().Inactivity is null, "the pause to end the inactivity");
        _bench.Host.Stop(attempt, AttemptEndCause.Cancelled, null);
        await _bench.Reports.HasEnded(attempt);
    }

    [Theory]
    [InlineData("sleep 600", 1, "progress.onStall was killed after 1 s")]
    [InlineData("seq 400000", 600, "further output of progress.onStall is not kept")]
    [InlineData("no-such-program", 600, "progress.onStall ended with exit code 127")]
    public async Task A_dump_is_bounded_and_cannot_keep_the_attempt(string command, int seconds, string logged)
    {
        var host = (_bench.Parts with { DumpLimit = TimeSpan.FromSeconds(seconds) }).NewHost(_bench.Reports);
        var attempt = await Start(host, "sleep 600", s_policy with { OnStall = [.. command.Split(' ')] });

        host.Stop(attempt, AttemptEndCause.Stalled, TimeSpan.Zero);

        Assert.Equal(AttemptEndCause.Stalled, (await _bench.Reports.HasEnded(attempt)).Cause);
        Assert.Contains(logged, _bench.Data.Log(attempt), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_checkpoint_on_a_volume_is_progress()
    {
        var volume = Directory.CreateDirectory(Path.Combine(_bench.Folder, "volume", "run")).Parent!.FullName;
        var host = (_bench.Parts with { Volumes = [new("data", volume, true, [])] }).NewHost(_bench.Reports);
        var assignment = _bench.Assignment(
            ["sh", "-c", "while sleep 0.1; do echo state >$CHECKPOINT_DIR/state; done"],
            task => task with { Progress = s_policy, Volumes = ["data"], CheckpointPath = "data/run" });

        host.Start(assignment);

        await Inactive(hasProgressed: true);
        host.Stop(assignment.Attempt, AttemptEndCause.Cancelled, null);
        await _bench.Reports.HasEnded(assignment.Attempt);
    }

    private Task Inactive(bool hasProgressed) => Within.So(
        () => _bench.Reports.Activity.LastOrDefault()?.Inactivity?.HasProgressed == hasProgressed, "an inactivity");

    private async Task<AttemptId> Start(AttemptHost host, string script, ProgressPolicy policy)
    {
        var assignment = _bench.Assignment(["sh", "-c", script], task => task with { Progress = policy });
        host.Start(assignment);
        await _bench.Reports.HasStarted(assignment.Attempt);
        return assignment.Attempt;
    }
}
