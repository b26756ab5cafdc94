using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>The budgets of a seed. They are small, so that work of seconds uses them up.</summary>
internal sealed class BudgetPlan(ulong seed)
{
    public static readonly TimeSpan ChargeEvery = TimeSpan.FromSeconds(4);

    private SeedStream _jobs = SeedStream.For(seed, "job budgets");

    /// <summary>The teams have no budgets any more.</summary>
    public bool IsLifted { get; set; }

    public static bool IsDrawn(ulong seed) => SeedStream.For(seed, "has budgets").Chance(1.0 / 3);

    public ImmutableArray<TeamBudget> In(RegionId region)
    {
        var chance = SeedStream.For(seed, $"budgets {region}");
        var action = chance.Chance(0.8) ? BudgetAction.Hold : BudgetAction.Warn;
        return IsLifted || chance.Chance(0.2) ? [] : [new(TenantId.Default, 2_000 + chance.Next(60_000), action, 0.8)];
    }

    /// <summary>Some jobs are cancelled by their budgets, and some are warned of.</summary>
    public JobSpec Add(JobSpec spec)
    {
        var action = _jobs.Chance(0.6) ? BudgetAction.Stop : BudgetAction.Warn;
        return _jobs.Chance(0.3) ? spec with { Budget = new JobBudget(_jobs.Next(6_000), action) } : spec;
    }
}
