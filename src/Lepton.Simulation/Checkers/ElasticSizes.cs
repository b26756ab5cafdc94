using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// An elastic task never runs with more than its maximum, in all regions together; and whoever gives way for others, or
/// for another size of its gang, pays nothing for it: it waits again, and no retry is counted.
/// </summary>
internal sealed class ElasticSizes(IWorldView world) : IChecker
{
    /// <summary>As they were submitted.</summary>
    private readonly Dictionary<JobId, JobSpec> _specs = [];

    private readonly HashSet<(NodeId Node, AttemptId Attempt)> _running = [];

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case JobAcknowledged acknowledged:
                _specs.TryAdd(acknowledged.Job, acknowledged.Spec);
                break;
            case ProcessStarted started:
                _running.Add((started.Node, started.Attempt));
                Count(started.Attempt.Task);
                if (started.RunsUnleased) _running.Remove((started.Node, started.Attempt));
                break;
            case ProcessPaused paused:
                _running.Remove((paused.Node, paused.Attempt));
                break;
            case ProcessResumed resumed:
                _running.Add((resumed.Node, resumed.Attempt));
                break;
            case ProcessEnded ended:
                _running.Remove((ended.Node, ended.Attempt));
                break;
            case RowWritten { After.Value.Row: TaskRow after } written:
                if (written.Before?.Value.Row is TaskRow before) Ended(before, after);
                Begun(after);
                break;
        }
    }

    public void End()
    {
    }

    private void Count(TaskId task)
    {
        if (_specs.GetValueOrDefault(task.Job)?.GroupOf(task.Index) is not { Template.Elastic: { } range } group) return;
        var tasks = _running.Select(run => run.Attempt.Task)
            .Where(other => other.Job == task.Job && group.Contains(other.Index)).Distinct().Order().ToList();
        if (group.Template.IsGang) return;      // a group may be several
        if (tasks.Count > range.Max) Broken(task, $"{tasks.Count} of {group.Name} run at a time, and {range.Max} may: {string.Join(", ", tasks)}.");
    }

    /// <summary>A gang begins with as many members as it may have; with fewer only when others have ended before.</summary>
    private void Begun(TaskRow row)
    {
        if (row is not { Current.End: null, Run: { Gang: { } start, Template: { IsElasticGang: true, Elastic: { } range } } }) return;
        if (start.Members.Length > range.Max) Broken(row.Task, $"{row.Task} begins in a gang of {start.Members.Length}, and {range.Max} may be.");
        if (start.Members.Length >= range.Min) return;
        var all = _specs.GetValueOrDefault(row.Task.Job)?.GroupOf(row.Task.Index).GangOf(row.Task.Index);
        var over = all is not { } gang || Enumerable.Range(gang.First, gang.Count).Any(IsOver);
        if (!over) Broken(row.Task, $"{row.Task} begins in a gang of {start.Members.Length}, and {range.Min} are the least.");

        bool IsOver(int index) => world.Read(row.Task.Owner, TaskRow.KeyOf(new TaskId(row.Task.Job, index)))?.Value.Row is TaskRow other
            && other.Phase.IsTerminal();
    }

    private void Ended(TaskRow before, TaskRow after)
    {
        if (after.Current is not { End.Cause: AttemptEndCause.Resized } || before.Current is not { End: null }) return;
        if (after.Retries != before.Retries)
            Broken(after.Task, $"{after.Task} was preempted, and a retry was counted.");
        if (after.Phase.IsTerminal() && after is { CancelAsked: false, StoppedEarly: null })
            Broken(after.Task, $"{after.Task} was preempted, and ended as {after.Phase}.");
    }

    private void Broken(TaskId task, string what) => world.Violate(Rules.ElasticSizes, what, task.ToString(), task.Job.ToString());
}
