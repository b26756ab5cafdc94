using System.Globalization;
using Orleans;

namespace Lepton.Model;

/// <summary>What happens when a budget is used up.</summary>
[GenerateSerializer, Alias("BudgetAction")]
internal enum BudgetAction
{
    /// <summary>Running tasks are preempted with their grace, and none starts.</summary>
    Hold,

    Warn,

    /// <summary>As <see cref="Hold"/>, and the team's new jobs are refused.</summary>
    Refuse,

    /// <summary>The job is cancelled.</summary>
    Stop,
}

/// <summary>What all attempts of a job may cost together, in all regions.</summary>
[GenerateSerializer, Immutable, Alias("JobBudget")]
internal sealed record JobBudget([property: Id(0)] long UsdMicros, [property: Id(1)] BudgetAction OnExceed);

/// <summary>What a team's work in one region may cost in a calendar month of UTC.</summary>
/// <param name="WarnAt">The part of the budget at which an event warns.</param>
[GenerateSerializer, Immutable, Alias("TeamBudget")]
internal sealed record TeamBudget(
    [property: Id(0)] TenantId Team,
    [property: Id(1)] long UsdMicros,
    [property: Id(2)] BudgetAction OnExceed,
    [property: Id(3)] double WarnAt)
{
    /// <summary>The fleet's budget, of which this is the region's share; null: there is none.</summary>
    [Id(4)] public long? FleetUsdMicros { get; init; }

    /// <summary>The operator has fixed no shares, so the region's share follows use.</summary>
    [Id(5)] public bool FollowsUse { get; init; }

    public static DateTimeOffset MonthOf(DateTimeOffset at) =>
        new(at.UtcDateTime.Year, at.UtcDateTime.Month, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Writes an amount for people. Less than a cent keeps more digits.</summary>
    public static string Usd(double micros) =>
        (micros / 1e6).ToString(micros is > 0 and < 1e4 ? "$0.00####" : "$#,0.00", CultureInfo.InvariantCulture);
}

/// <summary>A team's budget and what was spent of it.</summary>
[GenerateSerializer, Immutable, Alias("BudgetState")]
internal sealed record BudgetState(
    [property: Id(0)] TeamBudget Budget,
    [property: Id(1)] double SpentUsdMicros,
    [property: Id(2)] DateTimeOffset RenewsAt)
{
    /// <summary>What the other regions have spent of a budget that follows use.</summary>
    [Id(3)] public long SpentElsewhere { get; init; }

    public bool IsUsedUp => SpentUsdMicros >= Budget.UsdMicros;

    public bool Holds => IsUsedUp && Budget.OnExceed != BudgetAction.Warn;
}
