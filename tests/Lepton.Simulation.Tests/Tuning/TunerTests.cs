using Lepton.Model;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Tuning;
using static Lepton.Simulation.Tests.Replaying.Work;

namespace Lepton.Simulation.Tests.Tuning;

/// <summary>The work has 20 rounds of 10 jobs. Its tasks fail, so nothing is estimated or backfilled.</summary>
[IntegrationTier]
public sealed class TunerTests
{
    private const int Round = 86_400;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void Proposes_one_change_that_gains_on_the_later_half()
    {
        var result = Tune(_ => Blocked());

        Assert.Equal(TuningVerdict.Proposed, result.Verdict);
        var best = result.Best!;
        Assert.NotEqual(best.Settings.Reservations == 16, best.Settings.ReserveAfter == Defaults.ReserveAfter);
        Assert.Equal(new Waits(100, 49.9, 499, 499, 499, 0), best.After);
        Assert.InRange(best.Before.Mean, 300, 310);
        Assert.InRange(best.Ratio, best.Interval.Low, best.Interval.High);
    }

    [Fact]
    public void The_later_half_decides_the_verdict_and_has_no_part_in_the_search()
    {
        var (gains, calm) = (Tune(_ => Blocked()), Tune(round => round < 10 ? Blocked() : Calm()));

        Assert.Equal(TuningVerdict.NoGain, calm.Verdict);
        Assert.Equal((gains.Earlier, gains.Replays), (calm.Earlier, calm.Replays));
        Assert.Equal(gains.Best!.Settings, calm.Best!.Settings);
    }

    [Fact]
    public void Many_tiny_later_tasks_do_not_change_which_earlier_tasks_are_large()
    {
        var work = Rounds(_ => Blocked());
        var tiny = Job(20 * Round, Cores(1) with { Demand = new(new Capacity(1, 1)), GangSize = 900 }, 1);
        var tuner = new Tuner(work with { Jobs = work.Jobs.Add(tiny) }, Defaults, new() { Replays = 1 });

        Assert.Equal(499, tuner.Run(Cancel, Cancel).Earlier.LargeMean);
    }

    [Fact]
    public void A_gain_from_a_single_incident_is_noise()
    {
        var result = Tune(round => round <= 10 ? Blocked() : Calm());

        Assert.True(result.Best!.Ratio < 0.5);
        Assert.Equal(TuningVerdict.WithinNoise, result.Verdict);
    }

    [Theory]
    [InlineData(0.2, "Starves")]
    [InlineData(1, "Proposed")]
    public void A_lower_mean_at_the_cost_of_large_tasks_needs_the_tolerance_for_it(double tolerance, string verdict)
    {
        var result = Tune(round => round < 10 ? Blocked() : Overtaking(), new() { Tolerance = tolerance });

        Assert.Equal(verdict, result.Verdict.ToString());
        Assert.Equal((499, 849), (result.Best!.Before.LargeMean, result.Best.After.LargeMean));
    }

    [Fact]
    public void Nothing_is_searched_where_nothing_waits()
    {
        var result = Tune(_ => Calm());

        Assert.Equal((TuningVerdict.NoWaiting, 0, null), (result.Verdict, result.Replays, result.Best));
    }

    [Fact]
    public void A_search_that_ran_out_of_time_is_repeated_by_its_number_of_replays()
    {
        using var late = new CancellationTokenSource();
        var tuner = new Tuner(Rounds(_ => Blocked()), Defaults, new() { Seed = 7 })
        {
            Progress = replay =>
            {
                if (replay == 6) late.Cancel();
            },
        };

        var cut = tuner.Run(late.Token, Cancel);

        Assert.Equal(Tune(_ => Blocked(), new() { Seed = 7, Replays = 5 }) with { RanOutOfTime = true }, cut);
    }

    [Fact]
    public void Jobs_that_all_arrive_at_once_have_no_later_half()
    {
        Assert.False(Tuner.CanSplit(Of([.. Enumerable.Repeat(Job(0, Cores(1), 1), 200)])));
        Assert.True(Tuner.CanSplit(Rounds(_ => Calm())));
    }

    /// <summary>A reservation for a wide task holds up short ones, which would have ended before it.</summary>
    private static IEnumerable<(int At, int Cores, int Seconds)> Blocked() =>
        [(0, 1, 500), (1, 4, 10), .. Enumerable.Range(0, 8).Select(i => (100 + (30 * i), 1, 20))];

    /// <summary>The last short task runs on after the long one, so the wide task waits for it.</summary>
    private static IEnumerable<(int At, int Cores, int Seconds)> Overtaking() => [.. Blocked().Take(9), (450, 1, 400)];

    private static IEnumerable<(int At, int Cores, int Seconds)> Calm() =>
        Enumerable.Range(0, 10).Select(i => (100 * i, 1, 20));

    private static RecordedWork Rounds(Func<int, IEnumerable<(int At, int Cores, int Seconds)>> jobsOf) => Of(
    [
        .. from round in Enumerable.Range(0, 20)
           from one in jobsOf(round)
           let job = Job((round * Round) + one.At, Cores(one.Cores), one.Seconds)
           select job with { Runs = [job.Runs[0] with { Completed = false }] },
    ]);

    private static TuningResult Tune(
        Func<int, IEnumerable<(int At, int Cores, int Seconds)>> jobsOf, TuningOptions? options = null) =>
        new Tuner(Rounds(jobsOf), Defaults, options ?? new()).Run(Cancel, Cancel);
}
