using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Whether quotas are guaranteed, and regions agree on a queue's teams and its fleet quota.</summary>
internal static class QueueChecks
{
    private const string Help = "Write the queue alike in the files of all regions, and apply them.";

    public static IEnumerable<Finding> All(IReadOnlyList<QueueDetail> queues)
    {
        foreach (var same in queues.Where(queue => queue.Warning is not null).GroupBy(queue => queue.Warning!))
        {
            var regions = string.Join(", ", same.Select(queue => queue.Region).Distinct());
            yield return Finding.Warn("queues", $"{regions}: {same.Key}", "Change the region file, and apply it.");
        }

        foreach (var alike in queues.GroupBy(queue => queue.Name))
        {
            var teams = alike.Where(queue => queue.Teams is not null).GroupBy(TeamsOf).ToList();
            if (teams.Count > 1)
            {
                var told = teams.Select(same => $"{same.Key} in {string.Join(", ", same.Select(q => q.Region))}");
                yield return Finding.Warn("queues", $"queue {alike.Key} takes {string.Join("; ", told)}", Help);
            }

            var shared = alike.SelectMany(queue => queue.Amounts).Where(amount => amount.FleetQuota is not null);
            foreach (var kind in shared.GroupBy(amount => amount.Kind))
            {
                var shares = alike.Select(q => q.Amounts.FirstOrDefault(a => a.Kind == kind.Key)?.Quota).ToList();
                if (!shares.Contains(null) && shares.Sum() <= kind.Min(amount => amount.FleetQuota)) continue;
                var message = $"the regions together give queue {alike.Key} more {kind.Key} than its fleet quota";
                yield return Finding.Warn("queues", message, Help);
            }
        }
    }

    private static string TeamsOf(QueueDetail queue) => queue.Teams is { IsEmpty: false } teams
        ? string.Join(" and ", teams.Order(StringComparer.Ordinal))
        : "all teams";
}
