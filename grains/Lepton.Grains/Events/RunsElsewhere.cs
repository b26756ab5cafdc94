using System.Threading.Channels;
using Lepton.Model;

namespace Lepton.Grains.Events;

/// <summary>A run of one of this region's tasks that has ended in another one.</summary>
public readonly record struct RunElsewhere(AttemptId Run, RegionId Region);

/// <summary>
/// Names the runs of this region's tasks that have ended in other regions, for whoever keeps a copy of what they wrote.
/// Of many in a second only some are named, those that failed first: copies must not cost more than the work.
/// </summary>
public sealed class RunsElsewhere
{
    /// <summary>Named in one second.</summary>
    internal const int Most = 20;

    private const int Waiting = 1000;

    private readonly Channel<RunElsewhere> _ended = Channel.CreateBounded<RunElsewhere>(
        new BoundedChannelOptions(Waiting) { FullMode = BoundedChannelFullMode.DropOldest });

    public ChannelReader<RunElsewhere> Ended => _ended.Reader;

    /// <param name="ended">Tasks whose newest run has ended, each once.</param>
    internal void Tell(IEnumerable<TaskRow> ended)
    {
        var chosen = ended.Where(HasWritten).OrderBy(t => t.Current!.End!.Cause == AttemptEndCause.Completed).Take(Most);
        foreach (var task in chosen)
        {
            var run = new AttemptId(task.Task, task.Current!.Number);
            _ended.Writer.TryWrite(new RunElsewhere(run, task.Current.Region));
        }
    }

    private static bool HasWritten(TaskRow task) =>
        !task.Task.IsBuddy()
        && task.Current is { Region: var region, End: { StartedAt: not null } end } && region != task.Task.Owner
        && (end.LogBytes != 0 || !end.Metrics.IsDefaultOrEmpty || end.Usage is not null);
}
