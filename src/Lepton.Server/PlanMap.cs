using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>From the coordinator's records to what the API says of them.</summary>
internal static class PlanMap
{
    private const double Whole = 1000;

    /// <param name="view">Of the coordinator that leads.</param>
    /// <param name="here">Settings of the region that was asked.</param>
    /// <param name="isOperator">Others see neither plans nor searches, which sum up the work of all teams.</param>
    public static RebalancingDetail Of(CoordinatorView view, RebalancingSettings here, bool isOperator) => new()
    {
        Leader = view.Leader?.Value,
        Term = view.Term.Value,
        Voters = [.. view.Voters.Regions.Select(region => region.Value)],
        Ready = [.. view.Ready.OrEmpty().Select(region => region.Value)],
        Target = Name(view.Target),
        Mode = view.Settings.Mode.ToString().ToLowerInvariant(),
        Within = here.Within.ToString().ToLowerInvariant(),
        EverySeconds = view.Settings.Every.TotalSeconds,
        Margin = view.Margin,
        MovesPerHour = view.Settings.MovesPerHour,
        MovesPerJob = view.Settings.MovesPerJob,
        MinimumRunSeconds = view.Settings.MinimumRun.TotalSeconds,
        NearlyDoneSeconds = view.Settings.NearlyDone.TotalSeconds,
        LambdaSeconds = view.Settings.Lambda.TotalSeconds,
        TargetUtilisation = view.Settings.TargetUtilisation,
        Passes = [.. view.Passes.Select(pass => new PassDetail
        {
            At = pass.At, Plan = Name(pass.Plan), Found = pass.Found, Search = isOperator ? Of(pass.Search) : null,
        })],
        Proposed = isOperator && view.Plans.FirstOrDefault(plan => plan.State == PlanState.Proposed) is { } proposed
            ? Of(proposed, view.Region)
            : null,
    };

    public static PlanSavings? Of(SavingsTally? saved) => saved is null ? null : new()
    {
        Plans = saved.Plans, PaidOff = saved.PaidOff, Since = saved.Since, Change = Of(saved.Change),
    };

    public static PlanDetail Of(WorldPlan plan, RegionId madeBy) => new()
    {
        Number = plan.Number.ToString(),
        Parent = Name(plan.Parent),
        State = plan.State.ToString(),
        MadeBy = madeBy.Value,
        MadeAt = plan.MadeAt,
        By = plan.By,
        StartedAt = plan.StartedAt,
        EndedAt = plan.EndedAt,
        Undoes = Name(plan.Undoes),
        Pieces = plan.Pieces,
        GainSeconds = Math.Round(plan.Moves.Sum(move => move.GainSeconds)),
        CostSeconds = Math.Round(plan.Moves.Sum(move => move.CostSeconds)),
        Moves = [.. plan.Moves.Select(Of)],
        Pools = [.. plan.Before.Zip(plan.After, Of)],
        Was = Of(plan.Was),
        Expected = Of(plan.Expected),
        Became = Of(plan.Became),
        PaidOff = plan.PaidOff,
        Seed = plan.Seed,
    };

    public static PlanMoveDetail Of(PlanMove move) => new()
    {
        From = move.What.Region.Value,
        To = move.To.Value,
        Pieces = move.Pieces,
        Members = move.What.Members,
        Devices = move.What.On ?? WorkClass.Cpu,
        ToDevices = move.Forecast?.Model,
        Speed = move.Forecast is { } forecast ? Math.Round(forecast.Speed, 3) : null,
        Each = move.What.Milli / Whole,
        Queue = move.What.Queue,
        Round = move.Round,
        GainSeconds = Math.Round(move.GainSeconds),
        CostSeconds = Math.Round(move.CostSeconds),
        Reason = move.Reason,
        Begun = move.Begun,
        Arrived = move.Arrived,
        Stayed = move.Stayed,
        Why = move.Why,
    };

    private static PlanPool Of(PoolLoad before, PoolLoad after) => new()
    {
        Region = before.Region.Value,
        Devices = before.Devices,
        Total = before.Milli / Whole,
        Running = before.RunningMilli / Whole,
        Waiting = before.WaitingMilli / Whole,
        RunningAfter = after.RunningMilli / Whole,
        WaitingAfter = after.WaitingMilli / Whole,
    };

    private static WorldFigures? Of(WorldMeasure? measure) => measure is null ? null : new WorldFigures
    {
        Waiting = measure.WaitingMilli / Whole,
        BusyShare = Math.Round(measure.BusyShare, 4),
        UsdPerHour = Math.Round(measure.UsdPerHour, 4),
        Objective = measure.Terms is { } terms ? Of(terms) : null,
    };

    private static PlanObjective Of(ObjectiveTerms terms) => new()
    {
        RunSeconds = Math.Round(terms.Run),
        WaitingSeconds = Math.Round(terms.Waiting),
        UtilisationSeconds = Math.Round(terms.Utilisation),
        MoneySeconds = Math.Round(terms.Money),
        MovesSeconds = Math.Round(terms.Moves),
        TotalSeconds = Math.Round(terms.Total),
    };

    private static PassSearch? Of(SearchTrace? trace) => trace is null ? null : new()
    {
        ObjectiveSeconds = [.. trace.Steps.Select(step => Math.Round(step.Objective, 1))],
        BestSeconds = [.. trace.Steps.Select(step => Math.Round(step.Best, 1))],
        TemperatureSeconds = [.. trace.Steps.Select(step => Math.Round(step.Temperature, 6))],
        Tried = [.. trace.Steps.Select(step => step.Tried)],
        Accepted = [.. trace.Steps.Select(step => step.Accepted)],
        Before = Of(trace.Before),
        After = Of(trace.After),
    };

    private static string? Name(PlanNumber number) => number.IsNone ? null : number.ToString();
}
