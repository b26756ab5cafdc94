using Lepton.Agent.Containers;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Containers;

/// <summary>A Docker that stops, restarts or starts late, played by the fake docker program.</summary>
[IntegrationTier]
public sealed class EngineOutageTests : IAsyncDisposable
{
    private readonly FakeEngine _engine = new("img");
    private readonly Bench _bench;

    public EngineOutageTests()
    {
        _engine.HasDaemon(Environment.ProcessId);
        _bench = new Bench(containers: _engine.Of);
    }

    private string? Condition => _bench.Parts.Conditions.Of(NodeConditionKind.Engine);

    public async ValueTask DisposeAsync()
    {
        await _bench.DisposeAsync();
        _engine.Dispose();
    }

    [Theory]
    [InlineData("trap 'exit 0' TERM", 0, true)]
    [InlineData("trap 'exit 0' TERM", 0, false)]
    [InlineData(":", 143, true)]
    public async Task The_end_of_the_daemon_is_no_result(string handler, int code, bool isBack)
    {
        var task = InImage($"{handler}; echo $$ >pid; while :; do sleep 0.05; done");
        _bench.Host.Start(task);
        var pid = int.Parse(await Within.Line(_bench.InTask(task.Attempt, "work/pid")), null);

        _engine.IsDown(true);
        Native.Kill(pid, Native.SigTerm);
        _engine.HasDaemon(isBack ? 1 : null);
        _engine.IsDown(!isBack);

        var end = await _bench.Reports.HasEnded(task.Attempt);
        Assert.Equal((AttemptEndCause.NodeLost, code, true), (end.Cause, end.ExitCode, end.IsNodeFault));
        _engine.IsDown(false);
        await Within.So(() => _engine.Names.Count == 0, "the next daemon removes the container");
    }

    [Fact]
    public async Task An_absent_engine_is_no_missing_image()
    {
        _engine.IsDown(true);
        var end = await _bench.Run(InImage("true"));
        Assert.Equal((AttemptEndCause.NotStarted, true), (end.Cause, end.IsNodeFault));
        Assert.StartsWith("docker does not answer: Cannot connect", Condition, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_condition_follows_the_engine()
    {
        var parts = _bench.Parts;
        var watch = new EngineWatch(parts.Containers!, parts.Conditions, parts.Clock, parts.Log);
        foreach (var isDown in (bool[])[true, false, true, false])
        {
            _engine.IsDown(isDown);
            _engine.HasDaemon(isDown ? null : 1);
            await watch.Check(TestContext.Current.CancellationToken);
            Assert.Equal(isDown, Condition is not null);
        }

        Assert.Equal(AttemptEndCause.Completed, (await _bench.Run(InImage("true"))).Cause);
    }

    private Assignment InImage(string script) =>
        _bench.Assignment(["/bin/sh", "-c", script], task => task with { Image = "img" });
}
