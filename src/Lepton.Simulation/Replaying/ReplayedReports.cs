using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.Replaying;

/// <summary>Stands in for agents: it reports the rates and checkpoints of running programs.</summary>
internal sealed class ReplayedReports(ReplayedFleet fleet, ulong seed)
{
    private readonly PriorityQueue<ReplayedAttempt, DateTimeOffset> _rates = new();
    private readonly PriorityQueue<ReplayedAttempt, DateTimeOffset> _firstCheckpoints = new();
    private readonly PriorityQueue<ReplayedAttempt, DateTimeOffset> _laterCheckpoints = new();

    /// <summary>The next report that can cause a pass. Later checkpoints are reported with the next event.</summary>
    public DateTimeOffset? Next => new[] { NextOf(_rates), NextOf(_firstCheckpoints) }.Min();

    /// <param name="reportsSteps">Only the first member of a gang reports steps.</param>
    public void Watch(ReplayedAttempt attempt, bool reportsSteps)
    {
        var (task, from) = (attempt.Task, attempt.WorksFrom);
        if (reportsSteps && from + task.Program.ReportAfter is { } due)
        {
            _rates.Enqueue(attempt, due < attempt.EndsAt ? due : attempt.EndsAt);
        }

        // A region does not see checkpoints on a volume.
        if (!task.KeepsCheckpoints || task.Template.CheckpointPath is not null) return;
        _firstCheckpoints.Enqueue(attempt, from + task.Template.CheckpointEvery!.Value);
    }

    public void SendDue()
    {
        while (NextOf(_rates) <= fleet.Now) SendRate(_rates.Dequeue());
        while (NextOf(_firstCheckpoints) <= fleet.Now) SendCheckpoint(_firstCheckpoints.Dequeue());
        while (NextOf(_laterCheckpoints) <= fleet.Now) SendCheckpoint(_laterCheckpoints.Dequeue());
    }

    private static DateTimeOffset? NextOf(PriorityQueue<ReplayedAttempt, DateTimeOffset> reports)
    {
        for (; reports.TryPeek(out var attempt, out var due); reports.Dequeue())
        {
            if (attempt.IsLive) return due;
        }

        return null;
    }

    private void SendRate(ReplayedAttempt attempt)
    {
        // The Box-Muller transform makes a normal deviate of two uniform ones.
        var (program, random) = (attempt.Task.Program, SeedStream.For(seed, attempt.Id.ToString()));
        var normal = Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(Math.Tau * random.NextDouble());
        attempt.Report = new StepProgress((long)attempt.StepAt(fleet.Now), fleet.Now)
        {
            Total = program.Total,
            StepsPerSecond = attempt.Rate * Math.Exp(program.Noise * normal),
            Startup = program.Startup,
        };
        fleet.Tell(attempt, new TaskProgressed(attempt.Id, attempt.Report));
    }

    private void SendCheckpoint(ReplayedAttempt attempt)
    {
        var every = attempt.Task.Template.CheckpointEvery!.Value;
        var savedAt = fleet.Now.AddTicks(-((fleet.Now - attempt.WorksFrom).Ticks % every.Ticks));
        var bytes = attempt.Task.Program.CheckpointBytes / (attempt.Gang?.Members.Length ?? 1);
        fleet.Tell(attempt, new TaskSaved(attempt.Id, savedAt) { SizeBytes = bytes });
        _laterCheckpoints.Enqueue(attempt, savedAt + every);
    }
}
