using Lepton.Model;

namespace Lepton.Simulation.Histories;

/// <summary>Infers the nodes of a cluster from where its jobs ran, and from the peak use of each node.</summary>
internal static class InferredNodes
{
    /// <returns>The nodes on which a GPU was used.</returns>
    public static List<PastNode> Of(IEnumerable<PastJob> jobs)
    {
        var (nodes, running) = (new Dictionary<string, Use>(), new PriorityQueue<PastJob, double>());
        foreach (var job in jobs.Where(job => job.Hosts.Length > 0).OrderBy(job => job.Start).ThenBy(job => job.Run))
        {
            while (running.TryPeek(out _, out var end) && end <= job.Start) Count(running.Dequeue(), -1);
            Count(job, 1);
            running.Enqueue(job, job.End);
        }

        // Few nodes ever have all CPUs in use, so nodes of one kind get the highest peak among them.
        return
        [
            .. from node in nodes
               where node.Value.MostGpus > 0
               group node by (node.Value.Model, node.Value.MostGpus) into kind
               let capacity = new Capacity(kind.Max(n => n.Value.MostCpu), kind.Max(n => n.Value.MostMemory))
               from node in kind
               select new PastNode(node.Key, kind.Key.Model, kind.Key.MostGpus, capacity, [.. node.Value.Partitions]),
        ];

        void Count(PastJob job, int sign)
        {
            foreach (var host in job.Hosts)
            {
                if (!nodes.TryGetValue(host, out var use)) nodes[host] = use = new();
                use.Add(job.Request, job.Hosts.Length, sign);
            }
        }
    }

    private sealed class Use
    {
        private int _gpus;
        private long _cpu, _memory;

        public int MostGpus { get; private set; }

        public long MostCpu { get; private set; }

        public long MostMemory { get; private set; }

        public string Model { get; private set; } = PastNode.UnknownModel;

        public SortedSet<string> Partitions { get; } = new(StringComparer.Ordinal);

        public void Add(PastRequest request, int hosts, int sign)
        {
            _gpus += sign * (request.Gpus / hosts);
            _cpu += sign * (request.MilliCpu / hosts);
            _memory += sign * (request.MemoryBytes / hosts);
            (MostGpus, MostCpu) = (Math.Max(MostGpus, _gpus), Math.Max(MostCpu, _cpu));
            MostMemory = Math.Max(MostMemory, _memory);
            if (request.Model != "") Model = request.Model;
            if (request.Partition != "") Partitions.Add(request.Partition);
        }
    }
}
