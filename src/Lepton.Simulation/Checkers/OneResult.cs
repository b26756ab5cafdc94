using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// Rule 3: at most one attempt of a task computes at any time, unless its job has asked otherwise (clocks are wrong
/// within the margin only), and the accepted result is what the
/// process of the accepted attempt really did.
/// </summary>
internal sealed class OneResult(IWorldView world) : IChecker
{
    private readonly Dictionary<JobId, JobSpec> _specs = [];
    private readonly HashSet<TaskId> _completed = [];
    private readonly Dictionary<TaskId, List<(AttemptId Attempt, NodeId Node)>> _running = [];
    private readonly Dictionary<AttemptId, int?> _ended = [];
    private readonly HashSet<AttemptId> _started = [];

    public void Observe(SimulationEvent happened)
    {
        FollowGangs((happened as RowWritten)?.After?.Value.Row);
        switch (happened)
        {
            case ProcessStarted started:
                Started(started);
                break;
            case ProcessResumed resumed:
                Computes(resumed.Attempt, resumed.Node, "is thawed");
                break;
            case ProcessPaused paused:
                _running.GetValueOrDefault(paused.Attempt.Task)?.Remove((paused.Attempt, paused.Node));
                break;
            case ProcessEnded ended:
                _running.GetValueOrDefault(ended.Attempt.Task)?.Remove((ended.Attempt, ended.Node));
                _ended[ended.Attempt] = ended.ExitCode;
                break;
            case RowWritten { After.Value.Row: TaskRow row } written:
                var before = written.Before?.Value.Row as TaskRow;
                var isNew = before?.Attempt != row.Attempt || before.Current?.End?.Cause != row.Current?.End?.Cause;
                if (isNew && row.Current is { End: { } end } newest) Recorded(row, newest.Number, end);
                if (row.Phase.IsTerminal() && before?.Phase.IsTerminal() != true) Accepted(row);
                break;
        }
    }

    public void End()
    {
    }

    private void Started(ProcessStarted started)
    {
        var attempt = started.Attempt;
        if (!started.RunsUnleased) Computes(attempt, started.Node, "starts");
        if (!_started.Add(attempt)) Broken($"{attempt} starts a second time, on {started.Node}.", attempt.Task);
    }

    private void Computes(AttemptId attempt, NodeId node, string does)
    {
        if (!_running.TryGetValue(attempt.Task, out var running)) _running.Add(attempt.Task, running = []);
        if (running is [var other, ..])
            Broken($"{attempt} {does} on {node} while {other.Attempt} still runs on {other.Node}.", attempt.Task);
        running.Add((attempt, node));
    }

    /// <summary>An attempt is recorded as ended: if a process is said to have exited, one has, in just that way.</summary>
    private void Recorded(TaskRow row, int number, AttemptEnd end)
    {
        var attempt = new AttemptId(row.Task, number);
        int? told = end.Cause == AttemptEndCause.Completed ? 0 : end.Cause == AttemptEndCause.ExitNonZero ? end.ExitCode : null;
        if (told is null) return;
        if (!_ended.TryGetValue(attempt, out var exit))
            Broken($"{attempt} is recorded as {end.Cause} with exit code {told}, and no process of it has ended.", row.Task);
        else if (exit != told)
            Broken($"{attempt} is recorded as {end.Cause} with exit code {told}; its process ended with {(exit is { } code ? $"exit code {code}" : "a kill")}.", row.Task);
    }

    private void Accepted(TaskRow row)
    {
        if (row.Current is { } current && current.Number != row.Attempt)
            Broken($"{row.Task} ends as {row.Phase} under attempt {row.Attempt}; its newest attempt is {current.Number}.", row.Task);
        var isAnswer = row.Current?.End is { ExitCode: Comparison.Different }
            && world.Read(row.Task.Owner, JobRow.KeyOf(row.Task.Job))?.Value.Row is JobRow job && job.Spec.GroupOf(row.Task.Index).Compares is not null;
        if (row.StoppedEarly is not null && (!row.Rungs.IsDefaultOrEmpty || HasGangSucceeded(row.Task))) return;
        if (row.Phase == TaskPhase.Succeeded && row.Current?.End?.Cause != AttemptEndCause.Completed && !isAnswer)
            Broken($"{row.Task} succeeded by an attempt that ended as {row.Current?.End?.Cause.ToString() ?? "nothing"}.", row.Task);
    }

    /// <summary>Whether all members that <c>gang.endsWith</c> names have completed.</summary>
    private bool HasGangSucceeded(TaskId task) =>
        _specs.GetValueOrDefault(task.Job)?.GroupOf(task.Index) is { Template.Gang.EndsWith: { } ranks } group
        && Enumerable.Range(group.GangOf(task.Index).First + ranks.First, ranks.Count)
            .All(index => _completed.Contains(new TaskId(task.Job, index)));

    private void FollowGangs(Row? written)
    {
        if (written is JobRow job) _specs[job.Job] = job.Spec;
        if (written is not TaskRow row) return;
        if (row.Current?.End?.Cause == AttemptEndCause.Completed) _completed.Add(row.Task);
        else _completed.Remove(row.Task);
    }

    private void Broken(string message, TaskId task) => world.Violate(Rules.OneResult, message, task.ToString());
}
