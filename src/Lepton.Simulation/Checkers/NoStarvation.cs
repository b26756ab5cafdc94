using Lepton.Model;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Checkers;

/// <summary>A job that has waited for <c>maxWait</c> is not overtaken by an equal job that arrives later.</summary>
/// <remarks>It judges the jobs of <see cref="OrderPlan.Series"/>, of which each fits wherever another does.</remarks>
internal sealed class NoStarvation(IWorldView world) : IChecker
{
    /// <summary>Clocks of regions drift against the clock of the world.</summary>
    private static readonly TimeSpan s_slack = TimeSpan.FromSeconds(1);

    private readonly Dictionary<JobId, TimeSpan> _submitted = [];
    private readonly SortedDictionary<JobId, TimeSpan> _queued = [];
    private readonly HashSet<JobId> _ordered = [];

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case MessageArrived { Message: SubmitJob { Spec.Name: OrderPlan.Series } submit }:
                _submitted.TryAdd(submit.Job, world.Now);
                break;
            case MessageAnswered { Message: JobReady { Spec.Name: OrderPlan.Series } ready, Reply: Ack }:
                _queued.TryAdd(ready.Job, world.Now);
                break;
            case MessageArrived { Message: Dispatch order }:
                _ordered.Add(order.Run.Task.Job);
                break;
            case StoreWentBack:
                _ordered.UnionWith(_submitted.Keys);
                break;
            case OrderGiven { Order.Run: { JobName: OrderPlan.Series } run } when _ordered.Add(run.Task.Job):
                Judge(run);
                break;
        }
    }

    public void End()
    {
    }

    private void Judge(RunSpec run)
    {
        if (world.Queues.FirstOrDefault(queue => queue.Name == run.Queue)?.MaxWait is not { } maxWait) return;
        foreach (var (job, since) in _queued)
        {
            if (_ordered.Contains(job) || since + maxWait + s_slack > _submitted[run.Task.Job]) continue;
            var text = $"{run.Task} overtakes {job}, which had waited for maxWait before it was submitted.";
            world.Violate(Rules.NoStarvation, text, job.ToString(), Address.Of(job.Owner).ToString());
        }
    }
}
