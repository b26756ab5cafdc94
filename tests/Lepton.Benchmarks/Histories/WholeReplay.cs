using System.Collections.Immutable;
using Lepton.Simulation.Histories;
using Lepton.Simulation.Replaying;

namespace Lepton.Benchmarks.Histories;

/// <summary>Replays a history in one piece, as one fleet, and counts its passes.</summary>
internal sealed class WholeReplay
{
    /// <summary>The replay continues for so long after the last submit.</summary>
    private static readonly TimeSpan s_tail = TimeSpan.FromDays(5);

    public WholeReplay(JobHistory history)
    {
        var whole = new HistoryReplay(history, new(new(Layout.Fleet), history.Period, null), CancellationToken.None);
        (Jobs, Replay) = (whole.Work.Jobs, whole.Begin());
        Replay.Fleet.AfterPass = _ => Passes++;
    }

    public ImmutableArray<RecordedJob> Jobs { get; }

    public Replay Replay { get; }

    public long Passes { get; private set; }

    /// <summary>The seconds until the first start of each job that has started.</summary>
    public IEnumerable<double> Waits => Replay.Jobs.Select(job => job.Tasks[0])
        .Select(task => (task.FirstStartedAt - task.ReadyAt)?.TotalSeconds).OfType<double>();

    /// <summary>Runs to the end, and returns the CPU seconds that this took.</summary>
    public double Finish()
    {
        var began = ThreadTime.Seconds();
        Replay.RunUntil(Jobs[^1].ArrivedAt + s_tail, CancellationToken.None);
        return ThreadTime.Seconds() - began;
    }
}
