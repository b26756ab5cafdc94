using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Shows, makes and decides rebalancing plans.</summary>
internal sealed class PlanTopic(Caller caller, RegionDirectory directory, MachineAsker asker)
{
    private const string Last = "last";

    private readonly PlanJobs _jobs = new(caller, asker);

    public async Task<RebalancingDetail> GetRebalancingAsync(CancellationToken cancel)
    {
        var here = await asker.Ask<CoordinatorView>(Address.Coordinator(directory.Self), new AskCoordinator(), cancel);
        // The leader knows its passes and which plans count. Without a leader, this region answers.
        var view = here.Leader is { } leader && leader != directory.Self
            ? await asker.Try<CoordinatorView>(Address.Coordinator(leader), new AskCoordinator(), cancel) ?? here
            : here;
        return PlanMap.Of(view, here.Settings, caller.IsOperator);
    }

    public async Task<PassResult> RebalanceAsync(bool apply, CancellationToken cancel)
    {
        var done = await asker.Ask<PassDone>(await Leader(cancel), new MakePlan(apply, caller.Name), cancel);
        return new PassResult
        {
            Plan = done.Plan is null ? null : await _jobs.Named(done.Plan, await LeaderName(cancel), cancel),
            Found = done.Found,
        };
    }

    public async Task<Page<PlanDetail>> ListPlansAsync(CancellationToken cancel)
    {
        var (plans, silent) = await All(cancel);
        return new Page<PlanDetail>
        {
            Items = [.. plans.Select(made => PlanMap.Of(made.Plan, made.By) with { Savings = PlanMap.Of(made.Saved) })],
            Total = plans.Count,
            Truncated = silent.Count > 0,
            Missing = silent.Count == 0 ? null : [.. silent.Select(region => new MissingRegion
            {
                Region = region.Value,
                Why = "Its coordinator does not answer; plans that it made are not shown.",
            })],
        };
    }

    public async Task<PlanDetail> GetPlanAsync(string? number, CancellationToken cancel)
    {
        var (plan, madeBy, _) = await Find(number, cancel);
        return await _jobs.Named(plan, madeBy, cancel);
    }

    public async Task<PlanInputs> GetPlanInputsAsync(string? number, CancellationToken cancel)
    {
        var (plan, madeBy, _) = await Find(number, cancel);
        var done = await asker.Ask<PassDone>(Address.Coordinator(madeBy), new AskPlanInputs(plan.Number), cancel);
        return PlanInputsMap.Of(done.Plan!, madeBy);
    }

    public async Task<PlanDetail> DecidePlanAsync(string? number, PlanAction action, CancellationToken cancel)
    {
        var decision = action switch
        {
            PlanAction.Apply => PlanDecision.Apply,
            PlanAction.Reject => PlanDecision.Reject,
            _ => PlanDecision.RollBack,
        };
        var plan = number is null or Last ? PlanNumber.None : Number(number);
        var done = await asker.Ask<PassDone>(
            await Leader(cancel), new DecidePlan(plan, decision, caller.Name), cancel);
        return await _jobs.Named(done.Plan!, await LeaderName(cancel), cancel);
    }

    /// <summary>The plans of all coordinators, the newest first, and the regions that do not answer.</summary>
    private async Task<(List<Made> Plans, List<RegionId> Silent)> All(CancellationToken cancel)
    {
        var answers = await Task.WhenAll(directory.RegionIds().Select(async region =>
        {
            var view = await asker.Try<CoordinatorView>(Address.Coordinator(region), new AskCoordinator(), cancel);
            return (region, View: view);
        }));
        var views = answers.Select(answer => answer.View).OfType<CoordinatorView>().ToList();
        var saved = views.Select(view => view.SavedEarlier).Aggregate(default(SavingsTally), SavingsTally.Sum);
        var plans = new List<Made>();
        foreach (var (view, plan) in views.SelectMany(view => view.Plans, (view, plan) => (view, plan))
            .OrderBy(one => one.plan.Number))
        {
            saved = SavingsTally.Sum(saved, SavingsTally.Of(plan, view.Plans));
            plans.Insert(0, new(plan, view.Region, saved));
        }

        return (plans, [.. answers.Where(answer => answer.View is null).Select(answer => answer.region)]);
    }

    private async Task<Made> Find(string? number, CancellationToken cancel)
    {
        var (plans, _) = await All(cancel);
        if (number is null or Last)
        {
            return plans.FirstOrDefault() ?? throw LeptonException.Of(
                ProblemCodes.NotFound, "There is no plan yet.", "Make one: lepton rebalance --dry-run.");
        }

        var wanted = Number(number);
        return plans.Find(made => made.Plan.Number == wanted) ?? throw LeptonException.Of(
            ProblemCodes.NotFound, $"There is no plan {wanted}.", "lepton plans lists them.");
    }

    private static PlanNumber Number(string text) =>
        PlanNumber.TryParse(text, out var number) ? number : throw LeptonException.Of(
            ProblemCodes.BadParameter,
            $"'{text}' is not a plan number.",
            "Plans have numbers like 7.3, as lepton plans shows them; last is the newest.");

    private async Task<Address> Leader(CancellationToken cancel) => Address.Coordinator(await LeaderName(cancel));

    /// <summary>Without a leader this region's coordinator is asked, which says what is missing.</summary>
    private async Task<RegionId> LeaderName(CancellationToken cancel) =>
        (await asker.Ask<CoordinatorView>(Address.Coordinator(directory.Self), new AskCoordinator(), cancel)).Leader
        ?? directory.Self;

    /// <param name="Saved">What this plan and all earlier ones have saved.</param>
    private sealed record Made(WorldPlan Plan, RegionId By, SavingsTally? Saved);
}
