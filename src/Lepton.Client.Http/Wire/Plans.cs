using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>The coordinator, its settings, and the results of its latest rebalancing rounds.</summary>
public sealed record RebalancingDetail
{
    /// <summary>The region whose coordinator leads; null: none does now.</summary>
    public string? Leader { get; init; }

    public required long Term { get; init; }

    /// <summary>Everybody who votes.</summary>
    public required ImmutableArray<string> Voters { get; init; }

    /// <summary>
    /// The voters that the leader reaches. While a majority remains, another region replaces a lost leader. A region
    /// that has just started votes only after contact with the others.
    /// </summary>
    public ImmutableArray<string> Ready { get; init; } = [];

    /// <summary>The newest plan that counts; null: there was none yet.</summary>
    public string? Target { get; init; }

    /// <summary><c>off</c>, <c>propose</c> or <c>automatic</c>.</summary>
    public required string Mode { get; init; }

    /// <summary>
    /// The same for moves between the nodes of the region that was asked, which decides them alone. Null: it does not say.
    /// </summary>
    public string? Within { get; init; }

    public required double EverySeconds { get; init; }

    /// <summary>What a move must gain now, as a multiple of what it costs.</summary>
    public required double Margin { get; init; }

    public required int MovesPerHour { get; init; }

    public required int MovesPerJob { get; init; }

    public required double MinimumRunSeconds { get; init; }

    public required double NearlyDoneSeconds { get; init; }

    /// <summary>The weight λ of each pool's (utilisation − target)². Absent in a plan of 0.2.0.</summary>
    public double? LambdaSeconds { get; init; }

    public double? TargetUtilisation { get; init; }

    /// <summary>The newest first.</summary>
    public required ImmutableArray<PassDetail> Passes { get; init; }

    /// <summary>The plan that waits for approval. Only operators see it.</summary>
    public PlanDetail? Proposed { get; init; }
}

/// <summary>One rebalancing round.</summary>
public sealed record PassDetail
{
    public required DateTimeOffset At { get; init; }

    /// <summary>What came of it; null: nothing was worth moving.</summary>
    public string? Plan { get; init; }

    public required string Found { get; init; }

    /// <summary>Absent if nothing could move. Only operators see it.</summary>
    public PassSearch? Search { get; init; }
}

/// <summary>The simulated annealing of one pass. Each list has a value for the start, and one for each step.</summary>
public sealed record PassSearch
{
    /// <summary>The objective of the search, less that of the present placement.</summary>
    public required ImmutableArray<double> ObjectiveSeconds { get; init; }

    /// <summary>The lowest objective so far.</summary>
    public required ImmutableArray<double> BestSeconds { get; init; }

    /// <summary>A move that loses this much is accepted with a chance of 1/e.</summary>
    public required ImmutableArray<double> TemperatureSeconds { get; init; }

    /// <summary>The moves that the step has priced.</summary>
    public required ImmutableArray<long> Tried { get; init; }

    /// <summary>Those of them that it has accepted.</summary>
    public required ImmutableArray<long> Accepted { get; init; }

    /// <summary>The terms of the present placement.</summary>
    public required PlanObjective Before { get; init; }

    /// <summary>The terms with the plan, or else those of the best placement that the search has found.</summary>
    public required PlanObjective After { get; init; }
}

/// <summary>What plans have saved, by the measurement after each. Plans that were rolled back do not count.</summary>
public sealed record PlanSavings
{
    /// <summary>How many plans were measured.</summary>
    public required int Plans { get; init; }

    /// <summary>Those of them that brought at least half of what was expected.</summary>
    public required int PaidOff { get; init; }

    /// <summary>When the first of them was made.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>How far they have changed each term. A saving is negative.</summary>
    public required PlanObjective Change { get; init; }
}

/// <summary>The result of a requested rebalancing round.</summary>
public sealed record PassResult
{
    /// <summary>Null: nothing is worth moving, see <see cref="Found"/>.</summary>
    public PlanDetail? Plan { get; init; }

    public required string Found { get; init; }
}

/// <summary>Moves of running work between regions.</summary>
public sealed record PlanDetail
{
    /// <summary>The term of the coordinator that made it, and its place among its plans: <c>7.3</c>.</summary>
    public required string Number { get; init; }

    /// <summary>The plan that counted when it was made; null: none did.</summary>
    public string? Parent { get; init; }

    /// <summary><c>Proposed</c>, <c>Running</c>, <c>Done</c>, <c>Rejected</c> or <c>Replaced</c>.</summary>
    public required string State { get; init; }

    /// <summary>The region whose coordinator made it.</summary>
    public required string MadeBy { get; init; }

    public required DateTimeOffset MadeAt { get; init; }

    /// <summary>Who had it carried out or turned down.</summary>
    public string? By { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The plan that it takes back.</summary>
    public string? Undoes { get; init; }

    /// <summary>Tasks and gangs that it moves.</summary>
    public required int Pieces { get; init; }

    /// <summary>How much it is expected to lower the objective, before the cost of its moves.</summary>
    public required double GainSeconds { get; init; }

    public required double CostSeconds { get; init; }

    public required ImmutableArray<PlanMoveDetail> Moves { get; init; }

    /// <summary>Devices by region, before and after.</summary>
    public required ImmutableArray<PlanPool> Pools { get; init; }

    /// <summary>The fleet when the plan was made.</summary>
    public WorldFigures? Was { get; init; }

    public WorldFigures? Expected { get; init; }

    /// <summary>The fleet some time after the plan ended.</summary>
    public WorldFigures? Became { get; init; }

    /// <summary>It brought at least half of what was expected; null: not measured yet.</summary>
    public bool? PaidOff { get; init; }

    /// <summary>The running total of this plan and all earlier ones. Only the list of plans has it.</summary>
    public PlanSavings? Savings { get; init; }

    /// <summary>Seed of the search; with the same reports it finds the same plan.</summary>
    public required ulong Seed { get; init; }
}

/// <summary>Tasks or gangs that look the same and go the same way.</summary>
public sealed record PlanMoveDetail
{
    public required string From { get; init; }

    public required string To { get; init; }

    public required int Pieces { get; init; }

    /// <summary>Tasks of each piece: more than one for gangs.</summary>
    public required int Members { get; init; }

    /// <summary>The device model that they run on; <c>cpu</c>: none.</summary>
    public required string Devices { get; init; }

    /// <summary>The model that they get. Absent in a plan of 0.2.0.</summary>
    public string? ToDevices { get; init; }

    /// <summary>Their expected speed there, as a multiple of the present one.</summary>
    public double? Speed { get; init; }

    /// <summary>Devices, or cores, that a piece takes.</summary>
    public required double Each { get; init; }

    public required string Queue { get; init; }

    /// <summary>Moves of one round begin together.</summary>
    public required int Round { get; init; }

    public required double GainSeconds { get; init; }

    public required double CostSeconds { get; init; }

    public required string Reason { get; init; }

    /// <summary>Tasks or gangs that were asked to checkpoint and stop.</summary>
    public required int Begun { get; init; }

    /// <summary>Of those, the ones that run in the other region or have ended.</summary>
    public required int Arrived { get; init; }

    /// <summary>Pieces that did not go there.</summary>
    public required int Stayed { get; init; }

    public string? Why { get; init; }

    /// <summary>
    /// The jobs that it has stopped; before it begins, those that it would stop now. Absent: there are none, or their
    /// region does not answer. A list of plans names no jobs.
    /// </summary>
    public ImmutableArray<PlanJob>? Jobs { get; init; }
}

/// <summary>A job of which a move stops tasks, so that they resume in another region.</summary>
public sealed record PlanJob
{
    public required string Id { get; init; }

    public required string Name { get; init; }

    public required string Team { get; init; }

    /// <summary>How many of its tasks or gangs are stopped.</summary>
    public required int Pieces { get; init; }
}

/// <summary>Devices of one model in one region.</summary>
public sealed record PlanPool
{
    public required string Region { get; init; }

    public required string Devices { get; init; }

    public required double Total { get; init; }

    public required double Running { get; init; }

    public required double Waiting { get; init; }

    public required double RunningAfter { get; init; }

    public required double WaitingAfter { get; init; }
}

/// <summary>Summary metrics of the whole fleet.</summary>
public sealed record WorldFigures
{
    /// <summary>Devices that waiting work asks for.</summary>
    public required double Waiting { get; init; }

    /// <summary>Devices that are taken, of all.</summary>
    public required double BusyShare { get; init; }

    public required double UsdPerHour { get; init; }

    /// <summary>Absent in a plan of 0.2.0.</summary>
    public PlanObjective? Objective { get; init; }
}

/// <summary>The terms that the coordinator minimises.</summary>
public sealed record PlanObjective
{
    /// <summary>The remaining run times of all tasks and gangs, each at the speed of its pool.</summary>
    public required double RunSeconds { get; init; }

    /// <summary>Their expected waits for capacity.</summary>
    public required double WaitingSeconds { get; init; }

    /// <summary>λ × (utilisation − target)², summed over the pools.</summary>
    public required double UtilisationSeconds { get; init; }

    /// <summary>The price of the remaining work, at 60 seconds per US dollar.</summary>
    public required double MoneySeconds { get; init; }

    /// <summary>Lost work, restarts, transfers and egress.</summary>
    public required double MovesSeconds { get; init; }

    public required double TotalSeconds { get; init; }
}
