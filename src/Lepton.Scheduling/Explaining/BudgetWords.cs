using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.Explaining;

/// <summary>Says what is left of a budget, and when it comes back.</summary>
internal static class BudgetWords
{
    public static Verdict Held(BudgetState team, RegionId region) => new(
        PendingReason.BudgetExhausted,
        $"team {team.Budget.Team} has spent {TeamBudget.Usd(team.SpentUsdMicros)} of its monthly "
        + $"{TeamBudget.Usd(team.Budget.UsdMicros)} in {region}; the budget renews on {Day(team.RenewsAt)}",
        $"wait until {Day(team.RenewsAt)}",
        $"ask an admin to raise the budget in {region}");

    public static Verdict Held(JobId job, JobSpending spending) => new(
        PendingReason.BudgetExhausted,
        $"its job has spent {TeamBudget.Usd(spending.UsdMicros)} of budget.maxUsd, "
        + $"{TeamBudget.Usd(spending.Budget.UsdMicros)}",
        $"cancel it, and resume from its checkpoints: lepton retry {job} --failed --set budget.maxUsd=MORE");

    public static string Left(BudgetState team, RegionId region) =>
        $"team {team.Budget.Team} has {Left(team.Budget.UsdMicros, team.SpentUsdMicros)} in {region} "
        + $"until {Day(team.RenewsAt)}";

    public static string Left(JobSpending job) => $"its job has {Left(job.Budget.UsdMicros, job.UsdMicros)}";

    private static string Left(long budget, double spent) =>
        $"{TeamBudget.Usd(Math.Max(0, budget - spent))} of {TeamBudget.Usd(budget)} left";

    private static string Day(DateTimeOffset at) => at.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}
