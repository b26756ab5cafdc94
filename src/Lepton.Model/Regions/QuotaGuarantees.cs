using System.Collections.Immutable;
using System.Globalization;

namespace Lepton.Model;

/// <summary>Finds quotas that a queue cannot count on, for submits, <c>region apply</c> and <c>doctor</c>.</summary>
internal static class QuotaGuarantees
{
    /// <summary>Returns at most one warning for each queue or cohort.</summary>
    /// <param name="devices">The devices of the region's nodes.</param>
    /// <param name="others">The last summaries of the other regions; null for one that was never heard.</param>
    public static IEnumerable<(string Queue, string Warning)> Warnings(
        RegionSettings settings, List<Device> devices, List<RegionSummary?> others)
    {
        var queues = settings.Queues.OrEmpty();
        var tops = ByTop(queues);
        var kinds = queues.SelectMany(queue => queue.Quotas.OrEmpty()).Select(quota => quota.Kind)
            .Distinct(StringComparer.OrdinalIgnoreCase)
            .ToDictionary(kind => kind, WhyNot, StringComparer.OrdinalIgnoreCase);
        return from queue in queues
               let quota = queue.Quotas.OrEmpty()
                   .FirstOrDefault(one => Promised(one) > 0 && kinds[one.Kind] is not null)
               where quota is not null
               select (queue.Name, $"queue {queue.Name}: nothing guarantees its quota of {quota.Kind}, as "
                   + kinds[quota.Kind]);

        string? WhyNot(string kind)
        {
            if (tops.FirstOrDefault(top => !Of(top, kind).Any()) is { } unlimited)
            {
                return $"{unlimited.Key} is outside its cohort and may take any amount. Give both the same parent.";
            }

            // Pools rent what is missing, and a region without such devices gets another warning.
            if (!settings.Pools.IsDefaultOrEmpty) return null;
            var here = devices.Count(device => !device.MigMode && Is(device.Kind, device.Model, kind));
            var (staying, all) = (Of(queues, kind).Where(quota => !quota.FollowsDemand), Of(queues, kind));
            if (Exceed(staying, here, "the nodes") is { } why) return why;

            // Shares move to where the nodes are, so only the fleet's totals count for them.
            var isOpen = others.Exists(other => other is not { Rentable.IsDefaultOrEmpty: true });
            if (isOpen || !all.Any(quota => quota.FollowsDemand)) return null;
            var elsewhere = others.SelectMany(other => other!.Devices.OrEmpty())
                .Sum(pool => Is(pool.Kind, pool.Model, kind) ? pool.Total : 0);
            return Exceed(all, here + elsewhere, "the fleet's nodes");
        }
    }

    /// <summary>The kinds of which the default queue has no quota, while other queues of its cohort have.</summary>
    public static ImmutableArray<string> DefaultBorrows(ImmutableArray<QueueSettings> queues)
    {
        if (queues.OrEmpty().FirstOrDefault(one => one.Name == QueueSettings.DefaultName) is not { } own) return [];
        var cohorts = queues.Select(queue => queue.Parent).ToHashSet();
        var others = ByTop(queues).First(top => top.Contains(own)).Where(queue => !cohorts.Contains(queue.Name));
        return [.. Owned(others).Except(Owned([own]), StringComparer.OrdinalIgnoreCase)];

        static IEnumerable<string> Owned(IEnumerable<QueueSettings> some) => some
            .SelectMany(queue => queue.Quotas.OrEmpty()).Where(quota => Promised(quota) > 0).Select(one => one.Kind);
    }

    private static ILookup<string, QueueSettings> ByTop(ImmutableArray<QueueSettings> queues)
    {
        var byName = queues.ToDictionary(queue => queue.Name, StringComparer.Ordinal);
        return queues.ToLookup(TopOf, StringComparer.Ordinal);

        string TopOf(QueueSettings queue) =>
            queue.Parent is { } parent && byName.TryGetValue(parent, out var cohort) ? TopOf(cohort) : queue.Name;
    }

    private static long Promised(QuotaSettings quota) => quota.FollowsDemand ? quota.Fleet ?? 0 : quota.Nominal;

    private static bool Is(DeviceKind device, string model, string kind) =>
        ModelName.Is(device.ToString(), kind) || ModelName.Is(model, kind);

    private static string? Exceed(IEnumerable<QuotaSettings> quotas, int present, string nodes)
    {
        var promised = quotas.Sum(Promised) / (double)DeviceAsk.Whole;
        return present == 0 || promised <= present ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"the quotas add up to {promised:0.###} and {nodes} have {present}. Lower them, or add nodes.");
    }

    private static IEnumerable<QuotaSettings> Of(IEnumerable<QueueSettings> queues, string kind) => queues
        .SelectMany(queue => queue.Quotas.OrEmpty())
        .Where(quota => string.Equals(quota.Kind, kind, StringComparison.OrdinalIgnoreCase));
}
