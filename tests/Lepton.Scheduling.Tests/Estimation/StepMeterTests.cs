using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Scheduling.Tests.Estimation;

public sealed class StepMeterTests
{
    private readonly StepMeter _meter = new(At(0));

    [Theory]
    [InlineData(0, 1)]
    [InlineData(0, 20)]
    [InlineData(70_000, 20)]
    public void Rate_and_startup_depend_neither_on_the_first_step_nor_on_the_logging_interval(int first, int every)
    {
        _meter.Take("total_steps", 90_000, 0);
        for (var ran = every; ran <= 60; ran += every) Read(30 + ran, first + (5 * ran));

        var expected = new StepProgress(first + 300, At(90)) { Total = 90_000, StepsPerSecond = 5 };
        Assert.Equal(expected with { Startup = TimeSpan.FromSeconds(30) }, _meter.Progress);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void A_buffered_file_gives_the_same_rate(bool hasTimes, int flushes)
    {
        for (var step = 1; step <= 100 * flushes; step++)
        {
            _meter.Take("loss", 1, step, hasTimes ? At(10 + (2 * step)) : null);
            if (step % 100 == 0) _meter.Measure(At(10 + (2 * step)));
        }

        Assert.Equal((0.5, TimeSpan.FromSeconds(10)), (_meter.Progress!.StepsPerSecond, _meter.Progress.Startup));
    }

    [Fact]
    public void A_pause_does_not_lower_the_rate()
    {
        for (var second = 1; second <= 10; second++) Read(second, second);
        _meter.Interrupt(At(100));

        for (var second = 1; second <= 10; second++) Assert.Equal(1, Read(100 + second, 10 + second).StepsPerSecond);
    }

    [Fact]
    public void An_agent_that_takes_over_times_only_new_lines()
    {
        _meter.Interrupt(At(509));
        Read(509, 500);
        Read(510, 510);

        Assert.Equal(new StepProgress(520, At(520)) { StepsPerSecond = 1 }, Read(520, 520));
    }

    [Fact]
    public void The_rate_follows_a_program_that_slows_down()
    {
        for (var second = 1; second <= 1000; second++) Read(second, second + (9 * Math.Min(second, 600)));

        Assert.Equal(1, _meter.Progress!.StepsPerSecond);
    }

    [Fact]
    public void A_restarted_counter_is_followed_but_a_late_line_is_not()
    {
        for (var second = 1; second <= 10; second++)
        {
            _meter.Take("accuracy", 1, 90 * second);
            Read(second, 100 * second);
        }

        Assert.Equal(1000, Read(11, 990).Step);
        for (var second = 1; second <= 6; second++) Read(11 + second, 2 * second);
        Assert.Equal((12, 2), (_meter.Progress!.Step, _meter.Progress.StepsPerSecond));
    }

    [Theory]
    [InlineData("accuracy", 1000)]
    [InlineData("train/total_steps", 10)]
    public void The_highest_growing_step_counts_unless_the_total_has_its_own(string byEpoch, int step)
    {
        _meter.Take("seed", 1, 1_700_000_000);
        for (var epoch = 1; epoch <= 10; epoch++)
        {
            _meter.Take(byEpoch, 90, epoch);
            Read(epoch, 100 * epoch);
        }

        Assert.Equal((step, step / 10), (_meter.Progress!.Step, _meter.Progress.StepsPerSecond));
    }

    [Theory]
    [InlineData(1, 50.0)]
    [InlineData(100, null)]
    public void Lines_that_arrive_at_the_exit_give_a_rate_if_they_have_several_steps(int first, double? rate)
    {
        for (var step = first; step <= 100; step++) _meter.Take("loss", 1, step);

        Assert.Equal(rate, _meter.Measure(At(2), isLast: true)!.StepsPerSecond);
    }

    [Theory]
    [InlineData(double.NaN, -1)]
    [InlineData(double.PositiveInfinity, long.MaxValue)]
    [InlineData(-5, long.MinValue)]
    [InlineData(1e300, 0)]
    public void Absurd_values_and_events_of_earlier_attempts_are_ignored(double total, long step)
    {
        _meter.Take("total_steps", total, step);
        _meter.Take("loss", 1, 500, At(-60));
        Assert.Null(_meter.Measure(At(1)));

        _meter.Take("loss", double.NaN, 7, At(9999));
        Assert.Equal(new StepProgress(7, At(2)), _meter.Measure(At(2)));
    }

    private static DateTimeOffset At(int second) => DateTimeOffset.UnixEpoch.AddSeconds(second);

    private StepProgress Read(int second, long step)
    {
        _meter.Take("loss", 1, step);
        return _meter.Measure(At(second))!;
    }
}
