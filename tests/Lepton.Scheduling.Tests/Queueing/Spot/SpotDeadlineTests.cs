using CsCheck;
using Lepton.Model;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Scheduling.Tests.Queueing.Spot;

public sealed class SpotDeadlineTests
{
    private static readonly DateTimeOffset Start = MachineHarness.Start;
    private static readonly TimeSpan Restart = TimeSpan.FromMinutes(15);

    [Theory]
    [InlineData(10, 429, "Await")]
    [InlineData(10, 430, "Allow")]
    [InlineData(10, 549, "Allow")]
    [InlineData(10, 550, "Never")]
    [InlineData(null, 0, "Never")]
    public void Ten_hours_of_work_in_twenty_wait_then_take_either_then_no_spot(int? every, int minute, string choice)
    {
        var policy = new SpotDeadline(Start.AddHours(20), Restart, Minutes(every)) { Reserve = 0.2 };

        Assert.Equal(choice, $"{policy.ChoiceAt(Start.AddMinutes(minute), TimeSpan.FromHours(10))}");
    }

    [Theory]
    [InlineData(10, 600, 549, true)]
    [InlineData(10, 600, 550, false)]
    [InlineData(10, 20, 0, false)]
    [InlineData(null, 60, 0, false)]
    public void It_goes_back_with_slack_checkpoints_and_enough_work_left(int? every, int left, int minute, bool goes)
    {
        var policy = new SpotDeadline(Start.AddHours(20), Restart, Minutes(every));

        Assert.Equal(goes, policy.GoesBack(Start.AddMinutes(minute), TimeSpan.FromMinutes(left)));
    }

    /// <summary>Spot comes and goes at will, each start takes its longest, and each loss is the largest.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(0.95)]
    public void No_course_of_spot_makes_a_task_late_that_could_end_on_demand(double estimated) =>
        Gen.Select(Gen.Int[1, 900], Gen.Int[15, 900], Gen.Int[0, 40], Gen.Int[0, 200].Array[0, 30]).Sample(
            (work, slack, every, spells) =>
            {
                var checkpoints = Minutes(every == 0 ? null : every);
                var (now, left) = (Start, TimeSpan.FromMinutes(work * estimated));
                var beyond = TimeSpan.FromMinutes(work) - left;
                var policy = new SpotDeadline(Start.AddMinutes(work + slack), Restart, checkpoints)
                {
                    Doubt = estimated < 1 ? SpotWork.Of(left, default, null, Minutes(work + slack))!.Doubt : default,
                };
                foreach (var spell in spells.Select(minutes => TimeSpan.FromMinutes(minutes)))
                {
                    if (policy.ChoiceAt(now, left) == SpotChoice.Await)
                    {
                        now = new[] { now + spell, policy.WaitsUntil(left) }.Min();
                    }

                    if (policy.ChoiceAt(now, left) == SpotChoice.Never || spell >= left + beyond) break;
                    now += Restart + spell;
                    if (spell - (2 * checkpoints) is { Ticks: > 0 } kept) left -= kept;
                    if (left <= TimeSpan.Zero) break;
                }

                Assert.True(now + Restart + left + beyond <= policy.FinishBy);
            },
            iter: 5_000);

    private static TimeSpan? Minutes(int? minutes) => minutes is { } some ? TimeSpan.FromMinutes(some) : null;
}
