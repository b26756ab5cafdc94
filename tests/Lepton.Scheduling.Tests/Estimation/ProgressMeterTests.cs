using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Scheduling.Tests.Estimation;

public sealed class ProgressMeterTests
{
    private static readonly DateTimeOffset s_start = MachineHarness.Start;

    [Theory]
    [InlineData(1, 1, 400, 5, true)]
    [InlineData(101, 1, 400, 105, false)]
    [InlineData(1, 1, 300, 105, false)]
    [InlineData(1, 20, 400, 81, false)]
    public void A_program_that_ignores_its_checkpoint_is_told_from_one_that_resumes(
        int first, int rate, int total, int step, bool startedOver)
    {
        var meter = new ProgressMeter(s_start, new(100, s_start) { Total = 400, StepsPerSecond = 1 });
        for (var second = 0; second < 5; second++)
        {
            meter.Detect(1, first + (second * rate), total);
            meter.Measure(s_start.AddSeconds(second));
        }

        Assert.Equal(
            (step, 400, startedOver), (meter.Progress!.Step, meter.Progress.Total, meter.Progress.StartedOver));
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 150)]
    public void A_bar_goes_before_events_but_not_before_the_metrics_file(bool isEvent, int step)
    {
        var meter = new ProgressMeter(s_start);
        meter.Take("loss", 1, 3, isEvent ? s_start : null);
        meter.Detect(1, 150, 500);

        Assert.Equal(step, meter.Measure(s_start)!.Step);
    }

    [Fact]
    public void The_total_of_a_bar_that_repeats_is_withdrawn()
    {
        var meter = new ProgressMeter(s_start);
        meter.Detect(1, 50, 50);
        StepProgress? first = meter.Measure(s_start);
        meter.Detect(1, 51, 0);

        Assert.Null(meter.Measure(s_start)!.After(first).Total);
    }
}
