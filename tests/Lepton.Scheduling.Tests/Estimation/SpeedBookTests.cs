using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Scheduling.Tests.Estimation;

public sealed class SpeedBookTests
{
    private static readonly Allocation s_t4 = new("T4", 1, 1), s_h100 = new("H100", 1, 1);

    private readonly SpeedBook _book = new(10);

    [Fact]
    public void A_team_with_many_kinds_evicts_only_its_own_and_their_factors()
    {
        _book.Learn("quiet/a", s_t4, 1, null);
        _book.Learn("busy/a", s_t4, 1, null);
        _book.Learn("busy/a", s_h100, 4, null);
        Assert.Equal(2, _book.FactorsOf("busy/b")!.Of("H100")!.Value, 6);
        Assert.Null(_book.FactorsOf("quiet/a")!.Of("H100"));

        for (var i = 0; i < 1000; i++) _book.Learn($"busy/{i}", s_t4, 1, null);

        Assert.NotNull(_book.Find("quiet/a"));
        Assert.Equal((10, 10, 10), (_book.Rows.Count(), _book.Changes.Unsaved.Count, _book.Changes.Own.Count));
        Assert.Null(_book.FactorsOf("busy/b")!.Of("H100"));
    }

    [Fact]
    public void Many_runs_that_correct_their_rates_leave_one_sample_at_the_new_rate()
    {
        for (var i = 0; i < 1000; i++) _book.Learn("t/a", s_t4, 1, null);
        for (var i = 0; i < 1000; i++) _book.Learn("t/a", s_t4, 2, null, replaces: 1);

        Assert.Equal(1000, Assert.Single(_book.Rows.Single().Samples).Runs);
        Assert.Equal(2, _book.Find("t/a")!.Predict("T4", s_t4).Rate, 6);
    }

    [Fact]
    public void Runs_of_other_regions_count_once_and_are_not_passed_on()
    {
        var west = new SpeedBook();
        west.Learn("t/a", s_t4, 4, null);
        _book.Learn("t/a", s_t4, 1, null);
        for (var i = 0; i < 3; i++)
        {
            _book.Merge(Some.West, west.Rows.Single().For(Some.East));
            west.Merge(Some.East, _book.Rows.Single().For(Some.West));
        }

        var speed = west.Find("t/a")!.Predict("T4", s_t4);
        Assert.Equal((2, 2), (Math.Round(speed.Rate, 6), speed.Runs));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(1e300)]
    [InlineData(double.NaN)]
    public void An_impossible_rate_is_not_learned(double rate)
    {
        _book.Learn("t/a", s_t4, rate, null);
        Assert.Empty(_book.Rows);
    }
}
