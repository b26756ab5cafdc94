using Lepton.Model;

namespace Lepton.Specs.Tests;

public sealed class BudgetTests
{
    [Theory]
    [InlineData("{maxUsd: 2.5}", "Hold")]
    [InlineData("{maxUsd: 2.5, onExceed: stop}", "Stop")]
    [InlineData("{maxUsd: 2.5, onExceed: warn}", "Warn")]
    public void A_budget_is_the_whole_jobs(string budget, string action)
    {
        var job = Texts.Job("- {name: a, run: {handler: noop}}", $"budget: {budget}");

        var spec = SpecReader.Read(job, SpecFormat.Yaml, new SpecContext()).Spec!;

        Assert.Equal(new JobBudget(2_500_000, Enum.Parse<BudgetAction>(action)), spec.Budget);
    }

    [Theory]
    [InlineData("{maxUsd: 1, maxHourlyUsd: 25}", "budget.maxHourlyUsd is not supported")]
    [InlineData("{maxUsd: 1, onExceed: spot}", "spot")]
    [InlineData("{onExceed: hold}", "maxUsd")]
    public void What_would_not_act_is_refused(string budget, string words) => Assert.Contains(
        words, Assert.Single(Texts.Refused(Texts.Task($"budget: {budget}"))), StringComparison.Ordinal);
}
