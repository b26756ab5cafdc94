using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

public sealed class SilentCheckpointTests
{
    [Fact]
    public void A_task_holds_no_room_until_the_region_of_its_checkpoint_is_back()
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West)));
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1))));
        region.AnswerDispatches();
        region.Pass(TimeSpan.FromMinutes(5));

        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.NodeLost) with { RestoreFrom = "eu-west/abc" });

        Assert.Single(region.Dispatches());
        var said = region.Explain(Some.Task());
        Assert.Equal(PendingReason.DataNotReady, said.Reason);
        Assert.Contains("its checkpoint is in region eu-west", said.Evidence, StringComparison.Ordinal);

        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, sequence: 2)));
        Assert.Equal(2, region.Dispatches().Count);
    }
}
