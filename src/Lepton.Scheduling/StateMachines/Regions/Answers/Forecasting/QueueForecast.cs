using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers.Forecasting;

/// <summary>When the first and the last of some equal tasks or gangs start, in ticks.</summary>
internal readonly record struct ForecastStarts(WaitingWork Work, long First, long Last);

/// <summary>One forecast: it plays the queues in their orders, until it has reached the lines asked about.</summary>
/// <remarks>
/// The queue that has had the least for its weight goes next. Work is left out if it is held, or waits for quota that
/// is reclaimed, reserved or in another region. In a long queue, one line stands for its neighbours. Cost: O(waiting
/// jobs + running tasks), and the bounded search of <see cref="NodeForecast"/>.
/// </remarks>
internal sealed class QueueForecast(
    IAnswersView state, RegionSearches searches, NodeForecast nodes, QuotaForecast quotas, Moment now)
{
    private const long Never = CapacityProfile.Never;

    /// <summary>So many lines of a queue are read one by one, and after them one in <see cref="Sampled"/>.</summary>
    private const int ReadLines = 1024, Sampled = 64;

    private readonly Dictionary<(TaskShape, int Queue, int Members), NodeNeed[]> _needs = [];
    private readonly Dictionary<QueueLine, List<ForecastStarts>> _found = [];

    /// <param name="asked">The work of each line that is asked about. A line need not be in its queue.</param>
    public Dictionary<QueueLine, List<ForecastStarts>> Run(Dictionary<QueueLine, List<WaitingWork>> asked)
    {
        var turns = new PriorityQueue<(IEnumerator<double> Steps, int Queue), (double Used, int Queue)>();
        var names = state.Queue.Queues.Select(queue => queue.Key).Union(asked.Keys.Select(line => line.Queue));
        foreach (var name in names)
        {
            if (state.QueueUsage.Find(name) is not (>= 0 and var queue)) continue;
            turns.Enqueue((Play(queue, InOrder(name, asked.Keys), asked).GetEnumerator(), queue), (0, queue));
        }

        while (_found.Count < asked.Count && turns.TryDequeue(out var turn, out var place))
        {
            if (!turn.Steps.MoveNext()) continue;
            var weight = Math.Max(1, state.QueueUsage.Tree.SettingsOf(turn.Queue).Weight);
            turns.Enqueue(turn, (place.Used + (turn.Steps.Current / weight), turn.Queue));
        }

        return _found;
    }

    private IEnumerable<QueueLine> InOrder(string queue, IEnumerable<QueueLine> asked)
    {
        var rows = state.Queue.LinesOf(queue);
        var added = asked.Where(line => line.Queue == queue && rows?.TryGet(line.Key, out _) != true).ToList();
        var lines = (rows?.Rows ?? []).Where(line => line.Count > 0).ToList();
        foreach (var line in added)
        {
            lines.Insert(lines.FindLastIndex(other => other.Key.CompareTo(line.Key) < 0) + 1, line);
        }

        if (state.Queue.TurnsOf(queue) is not { } turns)
        {
            return state.MaxWaitOf(queue) is null ? lines : lines.OrderBy(line => (-line.Key.Priority, line.Rank));
        }

        var before = new Dictionary<(string, int), int>();
        return lines.OrderBy(line =>
        {
            var turn = before.GetValueOrDefault((line.User, line.Key.Priority));
            before[(line.User, line.Key.Priority)] = turn + Math.Max(1, line.Count / line.TasksPerTurn);
            return (-line.Key.Priority, turn, turns.LastStart(line.User));
        });
    }

    /// <summary>Each step places some work, and returns its share of the region times its duration.</summary>
    private IEnumerable<double> Play(
        int queue, IEnumerable<QueueLine> lines, Dictionary<QueueLine, List<WaitingWork>> asked)
    {
        foreach (var (line, times) in Sample(lines, asked))
        {
            var (own, starts) = (asked.GetValueOrDefault(line), new List<ForecastStarts>());
            foreach (var work in own ?? WaitingWork.Of(state, line, now))
            {
                starts.Add(new(work, Never, Never));
                var count = (int)Math.Round(work.Count * times);
                foreach (var used in Place(work, count, queue, starts)) yield return used;
            }

            if (own is not null) _found[line] = starts;
        }
    }

    /// <summary>The lines to read, each with how many times its work counts.</summary>
    private static IEnumerable<(QueueLine Line, double Times)> Sample(
        IEnumerable<QueueLine> lines, Dictionary<QueueLine, List<WaitingWork>> asked)
    {
        var (read, tasks) = (0, 0.0);
        QueueLine? skipped = null;
        foreach (var line in lines)
        {
            var count = line.Count;
            if (++read > ReadLines && read % Sampled != 0 && count < Sampled && !asked.ContainsKey(line))
            {
                (skipped, tasks) = (line, tasks + count);
                continue;
            }

            if (skipped is not null) yield return (skipped, tasks / skipped.Count);
            (skipped, tasks) = (null, 0);
            yield return (line, 1);
        }

        if (skipped is not null) yield return (skipped, tasks / skipped.Count);
    }

    /// <summary>Places equal tasks or gangs, and writes their starts into the last entry of a list.</summary>
    private IEnumerable<double> Place(WaitingWork work, int count, int queue, List<ForecastStarts> starts)
    {
        if (work.Parallelism == 0 || NeedsOf(work, queue) is not [var need, ..] needs) yield break;

        // Tasks beyond the parallelism follow each other in the same places.
        var (places, duration, later) = (count, work.Duration, 0L);
        if (work.Parallelism < work.Count)
        {
            places = work.Parallelism;
            later = (long)Math.Min(Never / 4, (double)duration * ((count - 1) / places));
            duration = NodeForecast.After(duration, later);
        }

        var from = Math.Max(now.At.Ticks, Math.Max(work.From, work.FitsFrom));
        var bound = Math.Max(duration, work.Bound);
        for (var placed = 0; placed < places;)
        {
            var isExact = nodes.IsExact && quotas.IsExact(need, queue);
            var (first, last, batch) = (Never, Never, isExact ? 1 : Math.Clamp(placed, 1, places - placed));
            if (isExact)
            {
                foreach (var model in needs)
                {
                    if (Earliest(model, queue, from, bound) is var at && at < first) (first, need) = (at, model);
                }

                if (first != Never)
                {
                    nodes.Take(need, last = from = first, bound, duration);
                    quotas.Take(need, queue, first, bound, duration);
                }
            }
            else
            {
                var byNodes = nodes.Append(need, batch, duration);
                var byQuota = quotas.Append(need, queue, batch, duration);
                (first, last) = (Math.Max(byNodes.First, byQuota.First), Math.Max(byNodes.Last, byQuota.Last));
            }

            if (placed == 0) starts[^1] = starts[^1] with { First = Math.Min(work.By, Math.Max(from, first)) };
            last = count == 1 ? starts[^1].First : NodeForecast.After(Math.Max(from, last), later);
            starts[^1] = starts[^1] with { Last = last };
            if (first == Never) yield break;
            placed += batch;
            yield return ShareOf(need.Amounts, need.Scarcest) * need.Members * batch
                * Math.Min(duration, TimeSpan.TicksPerDay);
        }
    }

    /// <summary>The first time at which both nodes and quota are free, or a near one once steps run out.</summary>
    private long Earliest(NodeNeed need, int queue, long from, long bound)
    {
        for (var at = quotas.NotBefore(need, queue, from, bound); ;)
        {
            var onNodes = nodes.Earliest(need, at, bound);
            at = quotas.NotBefore(need, queue, onNodes, bound);
            if (at == onNodes || !nodes.IsExact) return at;
        }
    }

    /// <summary>One need for each model that the work may get.</summary>
    private NodeNeed[] NeedsOf(WaitingWork work, int queue)
    {
        if (_needs.TryGetValue((work.Shape, queue, work.Members), out var known)) return known;
        if (!work.Shape.Allows(state.Self)) return [];
        var admitted = searches.Models.Admitted(work.Shape, queue, work.Members, now);
        var models = admitted.Length > 0 ? admitted : searches.Models.Awaited(work.Shape, queue, work.Members, now);
        return _needs[(work.Shape, queue, work.Members)] =
        [
            .. from model in models
               let amounts = state.QueueUsage.AmountsOf(model)
               let fitting = state.Ledger.Nodes
                   .Where(node => !searches.Standby.IsOnStandby(node.Number) && NodeFit.CouldEverFit(model, node))
                   .ToList()
               where fitting.Count > 0
               let need = new NodeNeed(
                   amounts,
                   work.Members,
                   [.. fitting.Select(node => node.Number)],
                   (int)Math.Clamp(fitting.Max(node => NodeFit.MostOn(model, node)), 1, int.MaxValue),
                   Enumerable.Range(0, amounts.Length).MaxBy(kind => ShareOf(amounts, kind)))
               where admitted.Length > 0 || quotas.AwaitsEnds(need, queue)
               select need,
        ];
    }

    private double ShareOf(long[] amounts, int kind) => state.QueueUsage.Totals is var totals && kind < totals.Length
        && totals[kind] > 0 ? (double)amounts[kind] / totals[kind] : 0;
}
