using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class PlanMapTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_operators_see_searches_and_the_proposed_plan(bool isOperator)
    {
        var (region, number, at) = (new RegionId("us-east"), new PlanNumber(new(7), 1), DateTimeOffset.UnixEpoch);
        var terms = new ObjectiveTerms(1, 2, 3, 4, 5);
        var pass = new PassReport(at, number, "1 move proposed.") { Search = new([new(0, 0, 1, 0, 0)], terms, terms) };
        var plan = new WorldPlan(number, PlanNumber.None, at, 1, 1, [], [], []);
        var view = new CoordinatorView(region, region, new(7), VoterList.None, default, new(), 2, [pass], [plan]);

        var shown = PlanMap.Of(view, new(), isOperator);

        Assert.Equal(isOperator ? "7.1" : null, shown.Proposed?.Number);
        Assert.Equal(isOperator ? 15 : null, shown.Passes[0].Search?.Before.TotalSeconds);
    }
}
