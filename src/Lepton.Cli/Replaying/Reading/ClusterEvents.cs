using System.Collections.Immutable;
using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>The downtime of nodes and the sizes of clusters, as sacctmgr lists them.</summary>
internal sealed class ClusterEvents
{
    private static readonly TableLayout s_layout = new(
        [["cluster"], ["nodename"], ["start", "timestart"], ["end", "timeend"], ["state"], ["tres"]],
        _ => null,
        ExportCommands.EventsAdvice);

    private readonly List<(string Cluster, Downtime Time, int Gpus)> _events = [];

    public void Read(HistorySource source, JobValues values) => source.Read(text =>
    {
        var table = new TextTable(source.Name, text, s_layout);
        if (!table.Has("cluster") || !table.Has("nodename") || !table.Has("start") || !table.Has("end"))
        {
            throw table.Wrong("lacks the cluster, node, start or end of its events");
        }

        while (table.Next() is { } row)
        {
            // A node that is powered down to save energy still takes jobs.
            var state = table.Get(row, "state").ToUpperInvariant();
            if (row.Length < table.Width || state.Contains('~') || state.Contains("POWER")) continue;
            try
            {
                var time = new Downtime(
                    values.Lower(table.Get(row, "nodename")),
                    table.Parse(row, "start", values.Moment) ?? throw table.Unreadable(row, "start"),
                    table.Parse(row, "end", values.Moment) ?? double.MaxValue);
                var gpus = table.Parse(row, "tres", values.Resources)?.Gpus ?? 0;
                _events.Add((values.Lower(table.Get(row, "cluster")), time, gpus));
            }
            catch (FormatException value)
            {
                throw table.Wrong(value);
            }
        }
    });

    /// <summary>The downtimes within a period. Those of one node do not touch each other.</summary>
    public ImmutableArray<Downtime> DowntimesOf(PastCluster cluster, double from, double until)
    {
        var (merged, names) = (new List<Downtime>(), cluster.Nodes.Select(node => node.Name).ToHashSet());
        var times = During(cluster, from, until).Select(one => one.Time).Where(time => names.Contains(time.Node));
        foreach (var time in times.OrderBy(time => time.Node, StringComparer.Ordinal).ThenBy(time => time.From))
        {
            var end = Math.Min(time.Until, until);
            if (merged is [.., var last] && last.Node == time.Node && time.From <= last.Until)
            {
                merged[^1] = last with { Until = Math.Max(last.Until, end) };
            }
            else
            {
                merged.Add(new(time.Node, Math.Max(time.From, from), end));
            }
        }

        return [.. merged];
    }

    /// <summary>The numbers of GPUs that the cluster registered within a period.</summary>
    public List<int> SizesOf(PastCluster cluster, double from, double until) =>
        [.. During(cluster, from, until).Where(one => one.Time.Node == "" && one.Gpus > 0).Select(one => one.Gpus)];

    private IEnumerable<(string Cluster, Downtime Time, int Gpus)> During(PastCluster of, double from, double until) =>
        _events.Where(one => one.Cluster == of.Name && Math.Max(one.Time.From, from) < Math.Min(one.Time.Until, until));
}
