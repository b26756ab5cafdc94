using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.Placement.Rules;

namespace Lepton.Scheduling.Explaining;

/// <summary>Numbers as people read them, the same in every culture.</summary>
internal static class Wording
{
    public static string Seconds(TimeSpan span) => Readable.Time(span);

    public static string Time(DateTimeOffset at) => at.ToUniversalTime().ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public static string Count(int count, string noun) => Counted.Of(count, noun);

    public static string NodesHold(int nodes, RegionId region) =>
        $"{Count(nodes, "node")} of {region} {(nodes == 1 ? "holds" : "hold")}";

    public static string Asked(Demand demand) => demand.ToString();

    /// <summary>The same before the nodes that these rules ask for: what the nodes must enforce is said of them, not of each device too.</summary>
    public static string Asked(Demand demand, NodeRules rules) => demand.Asks.IsDefaultOrEmpty
        ? Asked(demand)
        : Asked(demand with { Asks = [.. demand.Asks.Select(ask => ask with { Isolation = ask.Isolation & ~rules.Isolation })] });

    /// <summary>The smallest change of a demand that a node of this size could run.</summary>
    public static string Shrink(Demand asked, Capacity largest)
    {
        var changes = new List<string>();
        if (asked.Capacity.MilliCpu > largest.MilliCpu) changes.Add($"ask at most {Capacity.Cpus(largest.MilliCpu)}");
        if (asked.Capacity.MemoryBytes > largest.MemoryBytes) changes.Add(string.Create(CultureInfo.InvariantCulture, $"ask at most {largest.MemoryBytes / 1048576.0:0.#} MiB of memory"));
        return changes.Count == 0 ? "add a larger node" : string.Join(" and ", changes) + ", or add a larger node";
    }
}
