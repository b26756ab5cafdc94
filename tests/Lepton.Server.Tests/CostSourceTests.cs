using Lepton.Model;
using Lepton.Server.Costs;

namespace Lepton.Server.Tests;

public sealed class CostSourceTests
{
    private static readonly DateTimeOffset s_now = new(2026, 3, 20, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("team", 1, true, "attempts")]
    [InlineData("team", 30, true, "ledger")]
    [InlineData("team", 30, false, "attempts")]
    [InlineData("job", 30, true, "attempts")]
    [InlineData("key", 1, false, "ledger")]
    [InlineData("month", 1, false, "ledger")]
    public void The_ledger_answers_for_dates_and_where_it_knows_more(string by, int days, bool isOld, string source)
    {
        RegionView[] views = [View(isOld: true), View(isOld)];

        Assert.Equal(source, CostSource.Of(new CostFilter { From = s_now.AddDays(-days) }, [by], views));
    }

    [Theory]
    [InlineData(null, "day,job", "The ledger keeps no jobs.")]
    [InlineData("attempts", "day", "Only the ledger is kept by day.")]
    [InlineData(null, "key,queue", "Calls have no queue.")]
    [InlineData("rows", "team", "source is 'rows'.")]
    public void What_no_source_knows_is_refused(string? source, string keys, string message)
    {
        var filter = new CostFilter { From = s_now, Source = source };

        var refusal = Assert.Throws<LeptonException>(() => CostSource.Of(filter, keys.Split(','), []));

        Assert.StartsWith(message, refusal.Message, StringComparison.Ordinal);
    }

    private static RegionView View(bool isOld) =>
        new(null!, [], []) { LedgerOnlyBefore = isOld ? s_now.AddDays(-7) : null };
}
