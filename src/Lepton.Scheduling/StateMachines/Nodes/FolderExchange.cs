using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>Passes changes of checkpoint folders between the members of gangs whose first member ran here.</summary>
/// <remarks>Nothing is stored, because running members repeat their reports.</remarks>
internal sealed class FolderExchange
{
    /// <summary>One rank usually removes and renames for all. The limit keeps replies small if each does.</summary>
    private const int RanksKept = 8;

    private static readonly TimeSpan s_keptFor = TimeSpan.FromHours(1);

    private readonly SortedDictionary<(TaskId, Epoch, long), Gang> _gangs = [];

    public FolderChanges Take(ExchangeFolders report, DateTimeOffset now)
    {
        if (!_gangs.TryGetValue(report.Start, out var gang))
        {
            foreach (var old in _gangs.Where(one => one.Value.Until < now).ToList()) _gangs.Remove(old.Key);
            _gangs[report.Start] = gang = new();
        }

        gang.Until = now + s_keptFor;
        gang.Final.UnionWith(report.Own.Final);
        gang.Ranks.Remove(report.Rank);
        var others = new FolderChanges(
            [.. gang.Ranks.Values.SelectMany(other => other.Removed)],
            [.. gang.Ranks.Values.SelectMany(other => other.Renamed).Distinct()],
            [.. report.Own.Renamed.Where(gang.Final.Contains)]);
        if (report.Own is not { Removed: [], Renamed: [] }) gang.Ranks[report.Rank] = report.Own;
        if (gang.Ranks.Count > RanksKept) gang.Ranks.RemoveAt(RanksKept);
        return others;
    }

    private sealed class Gang
    {
        public DateTimeOffset Until { get; set; }

        public SortedList<int, FolderChanges> Ranks { get; } = [];

        public HashSet<string> Final { get; } = new(StringComparer.Ordinal);
    }
}
