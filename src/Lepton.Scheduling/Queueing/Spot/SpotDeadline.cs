using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>Says how long a task that must have ended by a certain time can afford spot.</summary>
/// <remarks>
/// <b>Input</b> the time and the run time that is left, counted from the newest checkpoint. <b>Output</b> wait for
/// spot, take either market, or take no spot. Waiting uses slack, and so does every preemption. The task waits only
/// while its slack exceeds a reserve that shrinks with the work that is left. The reserve then pays for the restarts
/// that later spells of spot need. <b>Cost</b> O(1). <b>Limits</b> The deadline holds if the estimate with its doubt
/// does, and if a machine on demand comes within <paramref name="Restart"/>. <b>Source</b> The problem is that of
/// Wu et al., "Can't Be Late", NSDI 2024.
/// </remarks>
/// <param name="FinishBy">When the task must have ended.</param>
/// <param name="Restart">The longest time from the end of an attempt until the next one computes.</param>
/// <param name="CheckpointEvery">Null: a preemption loses all progress.</param>
internal sealed record SpotDeadline(DateTimeOffset FinishBy, TimeSpan Restart, TimeSpan? CheckpointEvery)
{
    /// <summary>A start on a node that is there takes this long at most.</summary>
    private static readonly TimeSpan s_start = TimeSpan.FromMinutes(2);

    /// <summary>The slack that is not spent on waiting, as a part of the work that is left.</summary>
    public double Reserve { get; init; } = 0.15;

    /// <summary>The work that may be left beyond the estimate. Neither a wait nor a preemption uses its time.</summary>
    public TimeSpan Doubt { get; init; }

    /// <summary>A move back to spot pays only while more work is left than this many restarts take.</summary>
    public double WorthRestarts { get; init; } = 2;

    /// <summary>The limit rises over about this part of the work that is left.</summary>
    public double Scale { get; init; } = 0.07;

    /// <summary>A move must save so many times what it costs.</summary>
    public double MoveHurdle { get; init; } = 8;

    /// <summary>The same for a move from on demand to an offer that was never rented.</summary>
    public double ReturnHurdle { get; init; } = 2;

    /// <summary>The usual time from the start of an attempt until it computes.</summary>
    public TimeSpan Loading { get; init; } = KeptRun.Loading;

    /// <summary>A restart is the grace, the wait for a machine, and the loading of the checkpoint.</summary>
    public static TimeSpan RestartOf(TimeSpan grace, TimeSpan joinWithin) =>
        grace + (joinWithin > s_start ? joinWithin : s_start) + KeptRun.Loading;

    /// <summary>The last time at which the task could start on spot, lose its node, and still end on demand.</summary>
    // last = finishBy - left - doubt - at risk - 2 restarts
    public DateTimeOffset LastSpotStart(TimeSpan left) =>
        FinishBy - left - Doubt - AtRisk(left + Doubt) - (2 * Restart);

    /// <summary>Until when the task waits for spot.</summary>
    public DateTimeOffset WaitsUntil(TimeSpan left) => LastSpotStart(left) - (Reserve * left);

    /// <summary>The nodes that a task takes which waits now.</summary>
    public SpotChoice ChoiceAt(DateTimeOffset now, TimeSpan left) =>
        now < WaitsUntil(left) ? SpotChoice.Await
        : now < LastSpotStart(left) ? SpotChoice.Allow
        : SpotChoice.Never;

    /// <summary>Whether a task that runs on demand stops for a spot node that has room for it now.</summary>
    /// <remarks>The move is a start on spot, which <see cref="LastSpotStart"/> has counted.</remarks>
    public bool GoesBack(DateTimeOffset now, TimeSpan left) =>
        CheckpointEvery is not null && left > WorthRestarts * Restart && now < LastSpotStart(left);

    /// <summary>Whether the task would still go back when a spot machine that is rented now has come.</summary>
    public bool WantsSpot(DateTimeOffset now, TimeSpan left) =>
        GoesBack(now + Restart, left) && GoesBack(now + Restart, left - Restart);

    /// <summary>A checkpoint is up to one interval old when its upload begins, and one more until the next.</summary>
    public TimeSpan AtRisk(TimeSpan left) => CheckpointEvery is { } every && 2 * every < left ? 2 * every : left;
}
