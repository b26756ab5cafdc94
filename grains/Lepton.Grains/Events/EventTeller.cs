using Lepton.Grains.Telemetry;
using Lepton.Model;

namespace Lepton.Grains.Events;

/// <summary>
/// From what machines store to what people are told: jobs that begin and end, runs that fail, nodes that go and come,
/// devices in trouble. What goes as it should with a single task is no event: a list of tasks shows it.
/// </summary>
/// <remarks>Each row is met whenever it is written, so everything is told once by what it is about.</remarks>
internal sealed class EventTeller
{
    private readonly RecentOnes _told = new(4096);
    private readonly Dictionary<NodeId, NodeRow> _nodes = [];

    /// <param name="row">As it was written.</param>
    /// <param name="isNew">It was not there before.</param>
    public IEnumerable<EventRow> Of(Row row, bool isNew, DateTimeOffset now) => row switch
    {
        JobRow job => Of(job, isNew, now),
        TaskRow task => Of(task, now),
        NodeRow node => Of(node, isNew, now),
        EventRow told => [told],
        _ => [],
    };

    private IEnumerable<EventRow> Of(JobRow job, bool isNew, DateTimeOffset now)
    {
        if (isNew)
        {
            var tasks = job.Spec.TaskCount == 1 ? "1 task" : $"{job.Spec.TaskCount} tasks";
            yield return About(job, now, "JobSubmitted", EventLevel.Info, $"Job {job.Spec.Name} was submitted: {tasks} in queue {job.Spec.Queue}.");
        }

        if (job.EndedAt is { } ended && _told.IsNew($"{job.Job} {job.Phase}"))
        {
            var why = string.IsNullOrEmpty(job.Message) ? "" : $" {Sentence(job.Message)}";
            var counts = job.Phase == JobPhase.Succeeded || job.Spec.TaskCount == 1 ? "" : $" {job.Succeeded} of its tasks succeeded, {job.Failed} failed, {job.CancelledCount} were cancelled.";
            var late = job.LateBy is { } by ? $", {Readable.Time(by)} late" : "";
            var level = job.Phase == JobPhase.Failed ? EventLevel.Error
                : job.LateBy is null ? EventLevel.Info
                : EventLevel.Warning;
            var text = $"Job {job.Spec.Name} {Word(job.Phase)}{late}.{why}{counts}";
            yield return About(job, ended, $"Job{job.Phase}", level, text);
        }
    }

    private IEnumerable<EventRow> Of(TaskRow task, DateTimeOffset now)
    {
        if (task.Current is not { End: { Cause: not AttemptEndCause.Completed } end } run || end.Cause == AttemptEndCause.NotStarted) yield break;
        if (end.Cause is AttemptEndCause.SetUp or AttemptEndCause.StoppedEarly) yield break;
        if (end.Cause is AttemptEndCause.Cancelled || !_told.IsNew($"{task.Task}#{run.Number}")) yield break;
        var isPassing = end.Cause is AttemptEndCause.Preempted or AttemptEndCause.Migrated
            or AttemptEndCause.Superseded or AttemptEndCause.Resized;
        var isOver = task.Phase.IsTerminal();
        yield return new EventRow
        {
            Id = Name(),
            At = end.EndedAt > now ? now : end.EndedAt,
            Kind = $"Task{end.Cause}",
            Level = isPassing ? EventLevel.Info : isOver ? EventLevel.Error : EventLevel.Warning,
            Text = $"Attempt {run.Number} of {NameOf(task)} ended: {Reason(end)}. "
                + $"{(isOver ? "The task has finished." : "The task continues with another attempt.")}",
            Tenant = task.Tenant.Value,
            Job = task.Task.Job,
            Task = task.Task,
            Node = run.Node,
        };
    }

    /// <summary>A task is stored as <c>train-1</c>, and people know it as <c>train/1</c>.</summary>
    public static string NameOf(TaskRow task) =>
        task.Name.LastIndexOf('-') is >= 0 and var at ? $"{task.Name[..at]}/{task.Name[(at + 1)..]}" : task.Name;

    private IEnumerable<EventRow> Of(NodeRow node, bool isNew, DateTimeOffset now)
    {
        var before = _nodes.GetValueOrDefault(node.Node);
        _nodes[node.Node] = node with { Grants = [], Uses = [] };
        if (before is null && !isNew) yield break;
        if (before is null && node.Conditions.OrEmpty() is not [{ Kind: NodeConditionKind.Version }])
        {
            yield return About(node, now, "NodeJoined", EventLevel.Info, $"Node {node.Node} joined.");
        }

        foreach (var one in ConditionEvents.Of(node, before))
        {
            yield return About(node, now, one.Kind, one.Level, one.Text);
        }

        if (before is null) yield break;
        if (node is { Phase: NodePhase.Lost, IsRetired: false } && before.Phase != NodePhase.Lost)
        {
            var (weight, how) = node.HasLeft
                ? (EventLevel.Info, "has left: its agent was stopped")
                : (EventLevel.Error, "is lost: its agent sent no heartbeat in time");
            yield return About(node, node.ChangedAt, "NodeLost", weight, $"Node {node.Node} {how}.");
        }
        else if (before.Phase == NodePhase.Lost && node.Phase != NodePhase.Lost)
        {
            yield return About(node, node.ChangedAt, "NodeBack", EventLevel.Info, $"Node {node.Node} is back.");
        }

        if (node.Hold != before.Hold)
        {
            var (kind, does) = node.Hold switch
            {
                NodeHold.Cordoned => ("NodeCordoned", "takes no new work"),
                NodeHold.Draining => ("NodeDrained", "is being drained"),
                _ => ("NodeResumed", "takes work again"),
            };
            var why = string.IsNullOrEmpty(node.HoldReason) ? "." : $": {node.HoldReason}";
            yield return About(node, now, kind, EventLevel.Info, $"Node {node.Node} {does}{why}");
        }

        if (node.ScheduledDrain is { } drain && drain != before.ScheduledDrain)
        {
            var why = string.IsNullOrEmpty(drain.Reason) ? "." : $": {drain.Reason}";
            yield return About(
                node, now, "NodeDrainScheduled", EventLevel.Info, $"Node {node.Node} drains at {drain.At:u}{why}");
        }
        else if (before.ScheduledDrain is not null && node is { ScheduledDrain: null, Hold: NodeHold.None })
        {
            yield return About(
                node, now, "NodeDrainCancelled", EventLevel.Info, $"The drain of node {node.Node} is cancelled.");
        }

        if (node.Repair != before.Repair && RepairEvent.Of(node, before.Repair) is var (repairKind, level, text))
        {
            yield return About(node, now, repairKind, level, text);
        }

        var newest = before.Turns.IsDefaultOrEmpty ? default : before.Turns.Max(t => t.At);
        foreach (var turn in node.Turns.OrEmpty().Where(t => t.At > newest))
        {
            var isWell = turn.Phase == DevicePhase.Healthy;
            var repair = turn.Phase == DevicePhase.Recovering ? "" : RepairText.Sentence(turn.Repair);
            var said = $"Device {turn.Uuid} of {node.Node} is {turn.Phase}{(turn.Why is null ? "." : $": {turn.Why}")}{repair}";
            var weight = isWell ? EventLevel.Info : turn.Phase is DevicePhase.Lost or DevicePhase.Draining ? EventLevel.Error : EventLevel.Warning;
            yield return About(node, turn.At, isWell ? "DeviceHealthy" : $"Device{turn.Phase}", weight, said) with { Device = turn.Uuid };
        }
    }

    private static string Reason(AttemptEnd end)
    {
        var said = end.Message.TrimEnd('.');
        return said.Length == 0 ? end.Cause.ToString()
            : end.Cause == AttemptEndCause.ExitNonZero ? said       // an exit code is its own cause
            : $"{end.Cause}, {said}";
    }

    private static string Sentence(string text) => $"{char.ToUpperInvariant(text[0])}{text[1..].TrimEnd('.')}.";

    private static string Word(JobPhase phase) => phase switch
    {
        JobPhase.Succeeded => "succeeded",
        JobPhase.Failed => "failed",
        _ => "was cancelled",
    };

    private static EventRow About(JobRow job, DateTimeOffset at, string kind, EventLevel level, string text) =>
        new() { Id = Name(), At = at, Kind = kind, Level = level, Text = text, Tenant = job.Spec.Tenant.Value, Job = job.Job };

    private static EventRow About(NodeRow node, DateTimeOffset at, string kind, EventLevel level, string text) =>
        new() { Id = Name(), At = at, Kind = kind, Level = level, Text = text, Node = node.Node };

    private static string Name() => Guid.NewGuid().ToString("N")[..8];
}
