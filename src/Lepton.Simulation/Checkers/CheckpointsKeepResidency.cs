using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>No region outside a job's residency saves or fetches its checkpoint, or is asked for machines.</summary>
internal sealed class CheckpointsKeepResidency(IWorldView world) : IChecker
{
    private readonly Dictionary<JobId, Residency> _residencies = [];

    public void Observe(SimulationEvent happened)
    {
        if (happened is RowWritten { After.Value.Row: JobRow { Spec.Residency: { } residency } job })
        {
            _residencies[job.Job] = residency;
        }

        if (happened is not MessageArrived(var to, var message, _) || _residencies.Count == 0) return;
        (TaskId Task, RegionId Region)? place = message switch
        {
            CheckpointKept kept => (kept.Attempt.Task, kept.Node.Region),
            Prefetch fetch => (fetch.Restore.Task, to.Region),
            KeepRoom room => (room.Task, to.Region),
            AskMachines ask => (ask.Task, to.Region),
            _ => null,
        };
        if (place is not var (task, region)) return;
        if (_residencies.GetValueOrDefault(task.Job)?.Allows(region) != false) return;
        var text = $"{message.GetType().Name} of {task} names {region}, beyond its residency.";
        world.Violate(Rules.HardRules, text, $"{task.Job}");
    }

    public void End()
    {
    }
}
