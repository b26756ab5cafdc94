using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

public sealed class EarlierReservationTests
{
    [Theory]
    [InlineData(5, true)]
    [InlineData(300, false)]
    public void A_reservation_moves_forward_when_work_ends_before_its_estimate(int minutes, bool backfills)
    {
        var region = new TrainingRegion([], ("A100", 2));
        region.Submit(Estimated(new("ends early", 200), 600));
        region.Submit(Estimated(new("on time", 1_200), 20));
        region.Submit(new("wide", 1_000, 2));
        region.Run(300);

        Assert.Equal(backfills, region.Submit(Estimated(new("later", 60 * minutes), minutes)).Runs);
    }

    private static Training Estimated(Training job, int minutes) =>
        job with { Change = template => template with { ExpectedRun = TimeSpan.FromMinutes(minutes) } };
}
