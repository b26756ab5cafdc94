using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Simulation.Replaying;

/// <summary>What becomes of one recorded task in a replay.</summary>
internal sealed class ReplayedTask(TaskId id, RecordedRun run, TaskTemplate template)
{
    public TaskId Id => id;

    public RecordedRun Run => run;

    public TaskTemplate Template => template;

    public ProgramModel Program { get; } = run.Program ?? new(run.Time.TotalSeconds, _ => 1);

    public bool KeepsCheckpoints => template.CheckpointEvery is not null && Program.WritesCheckpoints;

    /// <summary>The step from which the next attempt continues, and the region that has that checkpoint.</summary>
    public (double Step, RegionId? Region) Checkpoint { get; private set; }

    public WorkDone Done { get; private set; } = WorkDone.None;

    /// <summary>How many of its last attempts have only fetched inputs.</summary>
    public int Setups { get; set; }

    public DateTimeOffset ReadyAt { get; set; }

    public DateTimeOffset? FirstStartedAt => Started.FirstOrDefault()?.StartedAt;

    public DateTimeOffset? EndedAt { get; set; }

    /// <summary>Null while the task waits at its owner, and after its end.</summary>
    public ReplayedAttempt? Attempt { get; set; }

    /// <summary>The attempts whose program has started, oldest first.</summary>
    public List<ReplayedAttempt> Started { get; } = [];

    /// <summary>Time in the queue plus work lost to preemption. Null: no node took the task.</summary>
    public TimeSpan? Wait => EndedAt - ReadyAt - Done.Kept;

    /// <summary>The longest time in the queue before one of its starts.</summary>
    public TimeSpan LongestWait => Started
        .Select((attempt, i) => attempt.StartedAt - (i == 0 ? ReadyAt : Started[i - 1].EndsAt)).DefaultIfEmpty().Max();

    /// <summary>The members of an elastic gang continue from the checkpoint of the first.</summary>
    public void Follow(ReplayedTask first) => (Checkpoint, Done) = (first.Checkpoint, first.Done);

    /// <summary>Adds the work of an attempt that has ended.</summary>
    public void Add(ReplayedAttempt attempt)
    {
        var (ran, keeps) = (attempt.EndsAt - attempt.StartedAt, KeepsCheckpoints || attempt.Stop is null);
        if (keeps && attempt.EndsAt > attempt.WorksFrom) Checkpoint = (attempt.StepAt(attempt.EndsAt), attempt.Region);
        var report = attempt.Report ?? Done.Progress;
        Done = new WorkDone
        {
            Ran = Done.Ran + ran,
            Kept = keeps ? KeptRun.Sum(Done, ran, attempt.Report) : Done.Kept,
            Progress = report is null ? null : report with { Step = (long)Checkpoint.Step, At = attempt.EndsAt },
            On = attempt.Report is null && report is not null ? Done.On : attempt.On is [var only] ? only : null,
        };
    }
}
