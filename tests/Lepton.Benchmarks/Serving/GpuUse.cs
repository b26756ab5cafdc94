using Lepton.Model;
using Lepton.Simulation.Checkers;

namespace Lepton.Benchmarks.Serving;

/// <summary>Follows the simulated processes: the ready replicas, and the GPU hours of batch tasks.</summary>
internal sealed class GpuUse(IWorldView world, string batchKey) : IChecker
{
    private readonly Dictionary<AttemptId, TimeSpan> _running = [];
    private readonly HashSet<AttemptId> _ready = [];

    /// <summary>The hours of tasks that ended well or still run.</summary>
    public double KeptHours { get; private set; }

    /// <summary>The hours of preempted attempts. The tasks write no checkpoints.</summary>
    public double LostHours { get; private set; }

    public int Preemptions { get; private set; }

    public int ReadyIn(RegionId region) => _ready.Count(replica => replica.Task.Owner == region);

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case ReplicaAnswers answers:
                _ready.Add(answers.Attempt);
                break;
            case ProcessStarted started when started.Attempt.Task.Job.Key == batchKey:
                _running.Add(started.Attempt, world.Now);
                break;
            case ProcessEnded ended when _running.Remove(ended.Attempt, out var since):
                var hours = (world.Now - since).TotalHours;
                if (ended.ExitCode == 0) KeptHours += hours;
                else (LostHours, Preemptions) = (LostHours + hours, Preemptions + 1);
                break;
            case ProcessEnded ended:
                _ready.Remove(ended.Attempt);
                break;
        }
    }

    public void End() => KeptHours += _running.Values.Sum(since => (world.Now - since).TotalHours);
}
