using Lepton.Model;

namespace Lepton.Simulation.Histories;

/// <summary>Finds how long each recorded job waited although enough of its nodes were free.</summary>
/// <remarks>
/// It follows the recorded starts, ends and downtimes of one cluster. Cost: each of them times the shapes that wait.
/// Limits: a job's resources count as even on its nodes, and a job without recorded nodes takes the best fit.
/// </remarks>
internal sealed class UnexplainedWaits
{
    private readonly PastCluster _cluster;
    private readonly Dictionary<string, int> _indexes;
    private readonly (int Gpus, Capacity Capacity, int Downtimes)[] _free;
    private readonly Dictionary<JobShape, Watch> _waiting = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<int, List<(int Node, int Gpus, Capacity Capacity)>> _running = [];

    private UnexplainedWaits(PastCluster cluster)
    {
        _cluster = cluster;
        _indexes = cluster.Nodes.Index().ToDictionary(node => node.Item.Name, node => node.Index);
        _free = [.. cluster.Nodes.Select(node => (node.Gpus, node.Assumed, 0))];
    }

    /// <summary>Events of the same time happen in this order.</summary>
    private enum Step
    {
        End,
        Down,
        Up,
        Arrive,
        Leave,
        Start,
    }

    /// <returns>The seconds of each job of the cluster in that range that waited, by its index.</returns>
    public static Dictionary<int, double> Of(
        PastJob[] jobs, JobRange range, PastCluster cluster, CancellationToken cancel)
    {
        var waited = range.Indexes.Where(i => jobs[i].Cluster == cluster.Name && jobs[i].Wait > 0).ToList();
        if (waited.Count == 0) return [];
        var (from, until) = (jobs[waited[0]].Arrival, waited.Max(i => jobs[i].Start));
        var events = new List<(double At, Step Step, int Index)>();
        foreach (var i in waited) events.AddRange([(jobs[i].Arrival, Step.Arrive, i), (jobs[i].Start, Step.Leave, i)]);
        foreach (var (i, job) in jobs.Index())
        {
            if (job.Cluster != cluster.Name || job.End <= Math.Max(from, job.Start) || job.Start >= until) continue;
            events.AddRange([(job.Start, Step.Start, i), (job.End, Step.End, i)]);
        }

        var sweep = new UnexplainedWaits(cluster);
        foreach (var down in cluster.Downtimes)
        {
            var node = sweep._indexes[down.Node];
            events.AddRange([(down.From, Step.Down, node), (down.Until, Step.Up, node)]);
        }

        events.Sort((a, b) => a.CompareTo(b));
        return sweep.Follow(events, jobs, cancel);
    }

    private Dictionary<int, double> Follow(
        List<(double At, Step Step, int Index)> events, PastJob[] jobs, CancellationToken cancel)
    {
        var (seconds, last) = (new Dictionary<int, double>(), events[0].At);
        foreach (var (at, step, index) in events)
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var (shape, watch) in _waiting) watch.FreeSeconds += watch.Slots >= shape.Members ? at - last : 0;
            last = at;
            switch (step)
            {
                case Step.Arrive: seconds[index] = -Join(jobs[index].Shape); break;
                case Step.Leave: seconds[index] += Leave(jobs[index].Shape); break;
                case Step.Start: _running[index] = Take(jobs[index]); break;
                case Step.End when _running.Remove(index, out var parts):
                    foreach (var (node, gpus, capacity) in parts) Change(node, gpus, capacity, 0);
                    break;
                case Step.Down or Step.Up: Change(index, 0, Capacity.Zero, step == Step.Down ? 1 : -1); break;
            }
        }

        return seconds;
    }

    private double Join(JobShape shape)
    {
        if (!_waiting.TryGetValue(shape, out var watch))
        {
            _waiting[shape] = watch = new() { Slots = Enumerable.Range(0, _free.Length).Sum(i => Slots(shape, i)) };
        }

        watch.Jobs++;
        return watch.FreeSeconds;
    }

    private double Leave(JobShape shape)
    {
        var watch = _waiting[shape];
        if (--watch.Jobs == 0) _waiting.Remove(shape);
        return watch.FreeSeconds;
    }

    private List<(int, int, Capacity)> Take(PastJob job)
    {
        var (shape, parts) = (job.Shape, new List<(int, int, Capacity)>());
        var count = job.Hosts.Length > 0 ? job.Hosts.Length : shape.Members;
        var capacity = new Capacity(
            shape.Capacity.MilliCpu * shape.Members / count, shape.Capacity.MemoryBytes * shape.Members / count);
        for (var i = 0; i < count; i++)
        {
            var node = job.Hosts.Length > 0 ? _indexes.GetValueOrDefault(job.Hosts[i], -1) : BestFit(shape);
            if (node < 0) continue;
            var gpus = (job.Gpus / count) + (i < job.Gpus % count ? 1 : 0);
            Change(node, -gpus, Capacity.Zero - capacity, 0);
            parts.Add((node, gpus, capacity));
        }

        return parts;
    }

    /// <summary>The fullest node on which a member fits, or else the emptiest.</summary>
    private int BestFit(JobShape shape) => Enumerable.Range(0, _free.Length).Where(i => shape.Allows(_cluster.Nodes[i]))
        .MinBy(i => Slots(shape, i) > 0 ? _free[i].Gpus : (long)int.MaxValue - _free[i].Gpus);

    private void Change(int node, int gpus, Capacity capacity, int downtimes)
    {
        foreach (var (shape, watch) in _waiting) watch.Slots -= Slots(shape, node);
        _free[node] = (_free[node].Gpus + gpus, _free[node].Capacity + capacity, _free[node].Downtimes + downtimes);
        foreach (var (shape, watch) in _waiting) watch.Slots += Slots(shape, node);
    }

    private long Slots(JobShape shape, int node) => _free[node].Downtimes == 0 && shape.Allows(_cluster.Nodes[node])
        ? shape.Slots(_free[node].Gpus, _free[node].Capacity)
        : 0;

    /// <summary>A shape that waits: how many of its members would fit now, and for how long all of them did.</summary>
    private sealed class Watch
    {
        public int Jobs { get; set; }

        public long Slots { get; set; }

        public double FreeSeconds { get; set; }
    }
}
