using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Queueing.FairShare;

/// <summary>Writes and reads the list by which a region tells the others whose tasks its queues take.</summary>
internal static class OpenQueueList
{
    /// <summary>The list travels with every heartbeat. Without it, a region sends back what it cannot take.</summary>
    private const int EntriesAtMost = 512;

    public static ImmutableArray<string> Of(QueueTree tree)
    {
        var entries = tree.Queues.Select(tree.SettingsOf).SelectMany(queue => queue.Teams.IsDefaultOrEmpty
            ? [queue.Name]
            : queue.Teams.Select(team => $"{queue.Name}/{team}"));
        ImmutableArray<string> sorted = [.. entries.Order(StringComparer.Ordinal)];
        return sorted.Length > EntriesAtMost ? default : sorted;
    }

    /// <summary>The region says that it lacks the queue, or keeps it for other teams.</summary>
    public static bool Refuses(RegionSummary? summary, string queue, TenantId team) =>
        summary?.OpenQueues is { IsDefault: false } open
        && open.BinarySearch(queue, StringComparer.Ordinal) < 0
        && open.BinarySearch($"{queue}/{team}", StringComparer.Ordinal) < 0;
}
