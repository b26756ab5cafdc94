using Lepton.Agent.Containers;
using Lepton.Agent.Tests.Containers;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Runners;

/// <summary>The container runner over the fake docker program.</summary>
[IntegrationTier]
public sealed class DockerRunnerTests : RunnerContract
{
    private readonly FakeEngine _engine = new("img");

    /// <summary>The fake engine runs its commands on this machine's own file system.</summary>
    private protected override bool HasMounts => false;

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _engine.Dispose();
    }

    [Fact]
    public async Task A_container_that_cannot_be_paused_is_removed()
    {
        var execution = await Start("echo up >up; sleep 600");
        _engine.LoseFreezer();

        await execution.Pause();

        Assert.Empty(_engine.Names);
        Assert.Equal(AttemptEndCause.LeaseExpired, (await Ended(execution)).Cause);
    }

    private protected override Task<Bench> NewBench() => Task.FromResult(new Bench(containers: _engine.Of));

    private protected override TaskTemplate OfRunner(TaskTemplate template) => template with { Image = "img" };

    private protected override bool IsFrozen()
    {
        var name = AttemptContainer.NameOf(Attempt);
        var session = int.Parse(_engine.ReadOf(name, "pid")!, null);
        var inside = Marked().FindAll(process => process.Session == session);
        return inside.Exists(p => p.State == 'T') && inside.TrueForAll(p => p.State is 'T' or 'D');
    }
}
