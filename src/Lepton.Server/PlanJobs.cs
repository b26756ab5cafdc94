using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Names the jobs that a plan stops. The coordinator knows only counts, so their owners are asked.</summary>
internal sealed class PlanJobs(Caller caller, MachineAsker asker)
{
    public async Task<PlanDetail> Named(WorldPlan plan, RegionId madeBy, CancellationToken cancel)
    {
        var open = plan.Moves.Select((move, at) => move.AsOrder(at))
            .Where(order => IsToCome(plan, plan.Moves[order.Move]));
        var answers = await Task.WhenAll(open.GroupBy(order => order.What.Owner).Select(orders =>
            asker.Try<MovesProgress>(
                Address.Of(orders.Key),
                new AskMoves(plan.Number) { Preview = [.. orders], IsRollback = !plan.Undoes.IsNone },
                cancel)));
        var foreseen = answers.SelectMany(answer => answer?.Jobs.OrEmpty() ?? []).ToLookup(job => job.Move);
        var moves = plan.Moves.Select((move, at) =>
            PlanMap.Of(move) with { Jobs = Shown(IsToCome(plan, move) ? foreseen[at] : move.Jobs.OrEmpty()) });
        return PlanMap.Of(plan, madeBy) with { Moves = [.. moves] };
    }

    /// <summary>Leaves out the jobs of teams that the caller may not see.</summary>
    private ImmutableArray<PlanJob>? Shown(IEnumerable<MovedJob> jobs)
    {
        ImmutableArray<PlanJob> shown =
        [
            .. jobs.Where(job => caller.Sees(job.Team)).Select(job => new PlanJob
            {
                Id = job.Job.ToString(), Name = job.Name, Team = job.Team.Value, Pieces = job.Pieces,
            }),
        ];
        return shown.IsEmpty ? null : shown;
    }

    private static bool IsToCome(WorldPlan plan, PlanMove move) =>
        plan.State is PlanState.Proposed or PlanState.Running && move is { Begun: 0, IsOver: false };
}
