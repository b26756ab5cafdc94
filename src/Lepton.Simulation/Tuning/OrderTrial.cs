using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Tuning;

/// <summary>Compares the present order of a region's queues with the other order, on all recorded jobs.</summary>
/// <param name="Order">Shortest first, unless every queue with jobs has that order already.</param>
/// <param name="Queues">The queues with jobs whose order differs from it.</param>
internal sealed record OrderTrial(
    QueueOrder Order, ImmutableArray<string> Queues, Completions Before, Completions After, RatioInterval Interval)
{
    public double Ratio => RatioInterval.Ratio(Before.MeanSeconds, After.MeanSeconds);

    public static OrderTrial Run(RecordedWork work, TunedSettings settings, ulong seed, CancellationToken cancel)
    {
        var all = work.Region.Queues.DefaultIfEmpty(new() { Name = QueueSettings.DefaultName }).ToList();
        var used = all.IntersectBy(work.Jobs.Select(job => job.Spec.Queue), queue => queue.Name).ToList();
        var order = used.Exists(queue => queue.Order == QueueOrder.Fifo) ? QueueOrder.ShortestFirst : QueueOrder.Fifo;
        ImmutableArray<string> names = [.. used.Where(queue => queue.Order != order).Select(queue => queue.Name)];
        var before = Replayed(all);
        var after = Replayed(all.ConvertAll(one => names.Contains(one.Name) ? one with { Order = order } : one));
        var pairs = before.Zip(after).Where(pair => pair.First.IsOver && pair.Second.IsOver)
            .Select(pair => (pair.First.CompletionSeconds, pair.Second.CompletionSeconds));
        return new(order, names, Completions.Of(before), Completions.Of(after), RatioInterval.Of([.. pairs], seed));

        IReadOnlyList<ReplayedJob> Replayed(List<QueueSettings> queues)
        {
            var replay = new Replay(work with { Region = work.Region with { Queues = [.. queues] } }, settings);
            replay.RunUntil(DateTimeOffset.MaxValue, cancel);
            return replay.Jobs;
        }
    }

    /// <summary>Long jobs are meant to wait longer, so the longest wait may always grow to <c>maxWait</c>.</summary>
    public TuningVerdict Judge(double tolerance)
    {
        var allowed = Math.Max(Before.LongestWaitSeconds, QueueTree.DefaultMaxWait.TotalSeconds) * (1 + tolerance);
        var starves = After.Jobs < Before.Jobs || After.LongestWaitSeconds > allowed;
        return Tuner.Judge(Before.MeanSeconds, After.MeanSeconds, Interval, starves);
    }
}
