using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Simulation.Replaying;

namespace Lepton.Cli.Tuning;

/// <summary>A recorded task, with the allocations on which it did its work.</summary>
internal sealed class PastRun
{
    private readonly HistoryTask _task;
    private readonly bool _hasBatchPerMember;
    private readonly WorkProgress? _progress;
    private readonly bool _keptCheckpoints;
    private readonly TimeSpan _time;
    private readonly double _startup;
    private readonly List<(ModelWidth On, int Members, double Seconds)> _parts;

    /// <param name="gang">All members of its gang, or the task alone.</param>
    /// <param name="models">The model of each node; empty if it has several.</param>
    public PastRun(HistoryTask task, HistoryTask[] gang, TaskTemplate template, Dictionary<string, string> models)
    {
        (_task, IsLeader) = (task, ReferenceEquals(task, gang[0]));
        _hasBatchPerMember = RecordedJob.HasBatchPerMember(template);
        _progress = gang.Select(member => member.Progress).FirstOrDefault(p => p is { Step: > 0, StepsPerSecond: > 0 });
        _keptCheckpoints = template.CheckpointEvery is not null
            && (template.CheckpointPath is not null || gang.Any(member => member.KeptCheckpoint != false));
        _startup = _progress?.StartupSeconds ?? 0;

        // Without checkpoints, a preempted attempt added nothing to the task's work.
        _time = TimeSpan.FromSeconds(Math.Max(0, task.Seconds - (_keptCheckpoints ? 0 : task.PreemptedSeconds)));
        _parts = [.. (task.Attempts ?? []).Where(attempt => _keptCheckpoints || !attempt.Preempted).Select(PartOf)];

        (ModelWidth, int, double) PartOf(HistoryAttempt attempt)
        {
            var middle = attempt.StartedAt.AddSeconds(attempt.Seconds / 2);
            var members = gang.SelectMany(member => member.Attempts ?? [])
                .Where(other => other.StartedAt <= middle && middle <= other.StartedAt.AddSeconds(other.Seconds))
                .Select(other => models.GetValueOrDefault(other.Node ?? "", "")).ToList();
            var count = template.IsElasticGang ? members.Count : gang.Length;
            var model = template.Demand.NeedsDevices && members.Distinct().Count() == 1 ? members[0] : "";
            var each = template.Demand.DeviceAsks() is [var ask, ..] ? ask.Count * ask.ShareMilli : DeviceAsk.Whole;
            return (new(model, (double)count * each / DeviceAsk.Whole), count, attempt.Seconds);
        }
    }

    public bool IsLeader { get; }

    /// <summary>The steps a second of its last attempt, times the width where each member adds a batch.</summary>
    public (ModelWidth On, double Rate)? StepRate => (_progress?.StepsPerSecond, _parts) is ({ } rate, [.., var last])
        ? (last.On, _hasBatchPerMember ? rate * last.On.Width : rate)
        : null;

    /// <summary>The inverse of its run time, if it completed and always had the same allocation.</summary>
    public (ModelWidth On, double Rate)? RunRate =>
        _task.Completed && _time > TimeSpan.Zero && _parts.DistinctBy(part => part.On).Count() == 1
            ? (_parts[0].On, 1 / _time.TotalSeconds)
            : null;

    /// <summary>A run that takes the recorded time on the recorded allocations.</summary>
    public RecordedRun ToRecorded(PastSpeeds speeds)
    {
        var work = _parts.Sum(part => Math.Max(0, part.Seconds - _startup) * speeds.Of(part.On));
        var steps = _progress?.Step ?? _time.TotalSeconds;
        var firstReport = TimeSpan.FromSeconds(Math.Clamp(_time.TotalSeconds / 10, 2, 30));
        var program = work <= 0 || steps <= 0
            ? ProgramModel.Of(_time.TotalSeconds, _ => 1)
            : ProgramModel.Of(steps, on => steps / work * speeds.Of(on)) with
            {
                Startup = TimeSpan.FromSeconds(_startup),
                ReportAfter = _progress is null ? null : firstReport,
                Total = _progress?.TotalSteps,
                Noise = 0.1,
            };
        return new RecordedRun(_time, _task.Completed)
        {
            Program = program with { WritesCheckpoints = _keptCheckpoints },
            FewestMembers = _parts.Min(part => (int?)part.Members),
        };
    }
}
