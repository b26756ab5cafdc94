using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// Coordinator to region: what do you have, what runs, what waits? Replies <see cref="WorldReport"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("AskReport")]
public sealed record AskReport : Message;

/// <summary>
/// Coordinator to the region that owns the work: begin these moves. Replies <see cref="Ack"/>, also when they were
/// begun before, or <see cref="Stale"/> when a later coordinator or plan is known there.
/// </summary>
[GenerateSerializer, Immutable, Alias("CarryOut")]
public sealed record CarryOut(
    [property: Id(0)] PlanNumber Plan, [property: Id(1)] ImmutableArray<MoveOrder> Moves) : Message
{
    /// <summary>
    /// A person wants back what a plan has moved: how long it has run there, and how often it was moved, does not
    /// count.
    /// </summary>
    [Id(2)] public bool IsRollback { get; init; }
}

/// <summary>One move of a plan, as far as it concerns one region.</summary>
/// <param name="Move">Its place among the moves of the plan.</param>
[GenerateSerializer, Immutable, Alias("MoveOrder")]
public sealed record MoveOrder(
    [property: Id(0)] int Move,
    [property: Id(1)] WorkClass What,
    [property: Id(2)] RegionId To,
    [property: Id(3)] int Pieces,
    [property: Id(4)] string Why)
{
    [Id(350)] internal MoveForecast? Forecast { get; init; }

    /// <summary>Set for one half of a swap: the task that moves, and the one whose place it takes.</summary>
    [Id(830)] internal (TaskId Moves, TaskId Replaces)? Swap { get; init; }
}

/// <summary>How far have you come with the moves of this plan? Replies <see cref="MovesProgress"/>.</summary>
[GenerateSerializer, Immutable, Alias("AskMoves")]
public sealed record AskMoves([property: Id(0)] PlanNumber Plan) : Message
{
    /// <summary>Moves that have not begun. If set, the reply names only the jobs that these would stop now.</summary>
    [Id(1)] internal ImmutableArray<MoveOrder> Preview { get; init; }

    /// <summary>The moves of the preview take back those of an earlier plan.</summary>
    [Id(2)] internal bool IsRollback { get; init; }
}

/// <summary>Unset moves: the region knows nothing of them, because it has started anew.</summary>
[GenerateSerializer, Immutable, Alias("MovesProgress")]
public sealed record MovesProgress([property: Id(0)] ImmutableArray<MoveProgress> Moves) : Reply
{
    [Id(1)] internal ImmutableArray<MovedJob> Jobs { get; init; }

    /// <summary>The first task that each move of a preview would take.</summary>
    [Id(2)] internal ImmutableArray<(int Move, TaskId Task)> Firsts { get; init; }
}

/// <summary>How far one move has come, in pieces.</summary>
[GenerateSerializer, Immutable, Alias("MoveProgress")]
public sealed record MoveProgress(
    [property: Id(0)] int Move,
    [property: Id(1)] int Begun,
    [property: Id(2)] int Arrived,
    [property: Id(3)] int Stayed,
    [property: Id(4)] string? Why);

/// <summary>
/// Who leads, and which plans are there? Every region's coordinator answers. Replies <see cref="CoordinatorView"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("AskCoordinator")]
public sealed record AskCoordinator : Message;

/// <summary>The coordinator of a region, as it sees itself.</summary>
/// <param name="Leader">The region whose coordinator leads; null: none is known.</param>
/// <param name="Passes">Its newest passes, the last one first.</param>
/// <param name="Plans">Plans that it made, the last one first.</param>
[GenerateSerializer, Immutable, Alias("CoordinatorView")]
public sealed record CoordinatorView(
    [property: Id(0)] RegionId Region,
    [property: Id(1)] RegionId? Leader,
    [property: Id(2)] Epoch Term,
    [property: Id(3)] VoterList Voters,
    [property: Id(4)] PlanNumber Target,
    [property: Id(5)] RebalancingSettings Settings,
    [property: Id(6)] double Margin,
    [property: Id(7)] ImmutableArray<PassReport> Passes,
    [property: Id(8)] ImmutableArray<WorldPlan> Plans) : Reply
{
    /// <summary>Voters whose vote counts now, as far as the leader has heard; empty where it does not lead.</summary>
    [Id(9)] public ImmutableArray<RegionId> Ready { get; init; }

    /// <summary>What the plans have saved that it no longer keeps.</summary>
    [Id(10)] internal SavingsTally? SavedEarlier { get; init; }
}

/// <summary>One look at the world.</summary>
/// <param name="Plan">What came of it; none: nothing was worth moving.</param>
/// <param name="Found">In words.</param>
[GenerateSerializer, Immutable, Alias("PassReport")]
public sealed record PassReport(
    [property: Id(0)] DateTimeOffset At, [property: Id(1)] PlanNumber Plan, [property: Id(2)] string Found)
{
    /// <summary>Null if there was nothing to search.</summary>
    [Id(3)] internal SearchTrace? Search { get; init; }
}

/// <summary>To the leader: look at the world now. Replies <see cref="PassDone"/>, or <see cref="Refused"/>.</summary>
/// <param name="Apply">Have the plan carried out at once.</param>
/// <param name="By">Who asks.</param>
[GenerateSerializer, Immutable, Alias("MakePlan")]
public sealed record MakePlan([property: Id(0)] bool Apply, [property: Id(1)] string By) : Message;

/// <summary>A pass is over. Null: nothing is worth moving.</summary>
[GenerateSerializer, Immutable, Alias("PassDone")]
public sealed record PassDone([property: Id(0)] WorldPlan? Plan, [property: Id(1)] string Found) : Reply;

/// <summary>
/// To the leader: what shall become of a plan? Replies <see cref="PassDone"/> with the plan, or <see cref="Refused"/>.
/// </summary>
/// <param name="Plan">None: the newest one that this can be done with.</param>
[GenerateSerializer, Immutable, Alias("DecidePlan")]
public sealed record DecidePlan(
    [property: Id(0)] PlanNumber Plan, [property: Id(1)] PlanDecision Decision, [property: Id(2)] string By) : Message;

/// <summary>
/// To the coordinator that made a plan: what from? Replies <see cref="PassDone"/> with the reports in the plan.
/// </summary>
[GenerateSerializer, Immutable, Alias("AskPlanInputs")]
public sealed record AskPlanInputs([property: Id(0)] PlanNumber Plan) : Message;

/// <summary>What a person wants of a plan.</summary>
[GenerateSerializer, Alias("PlanDecision")]
public enum PlanDecision
{
    Apply,
    Reject,

    /// <summary>Let what it moved go on where it was before.</summary>
    RollBack,
}
