using System.Globalization;

namespace Lepton.Model;

/// <summary>Finds quotas that a queue cannot count on, for <c>region apply</c> and <c>doctor</c>.</summary>
internal static class QuotaGuarantees
{
    /// <summary>Returns at most one warning for each queue or cohort.</summary>
    /// <param name="devices">The devices of the region's nodes.</param>
    public static IEnumerable<(string Queue, string Warning)> Warnings(RegionSettings settings, List<Device> devices)
    {
        var queues = settings.Queues.OrEmpty();
        var byName = queues.ToDictionary(queue => queue.Name, StringComparer.Ordinal);
        var tops = queues.ToLookup(TopOf, StringComparer.Ordinal);
        var kinds = queues.SelectMany(queue => queue.Quotas.OrEmpty()).Select(quota => quota.Kind)
            .Distinct(StringComparer.OrdinalIgnoreCase)
            .ToDictionary(kind => kind, WhyNot, StringComparer.OrdinalIgnoreCase);
        return from queue in queues
               let quota = queue.Quotas.OrEmpty().FirstOrDefault(one => one.Nominal > 0 && kinds[one.Kind] is not null)
               where quota is not null
               select (queue.Name, $"queue {queue.Name}: nothing guarantees its quota of {quota.Kind}, as "
                   + kinds[quota.Kind]);

        string TopOf(QueueSettings queue) =>
            queue.Parent is { } parent && byName.TryGetValue(parent, out var cohort) ? TopOf(cohort) : queue.Name;

        string? WhyNot(string kind)
        {
            if (tops.FirstOrDefault(top => !Of(top, kind).Any()) is { } unlimited)
            {
                return $"{unlimited.Key} is outside its cohort and may take any amount. Give both the same parent.";
            }

            // Pools rent what is missing, and a region without such devices gets another warning.
            var present = devices.Count(device => !device.MigMode
                && (ModelName.Is(device.Kind.ToString(), kind) || ModelName.Is(device.Model, kind)));
            var promised = Of(queues, kind).Sum(quota => quota.Nominal) / (double)DeviceAsk.Whole;
            return present == 0 || promised <= present || !settings.Pools.IsDefaultOrEmpty ? null : string.Create(
                CultureInfo.InvariantCulture,
                $"the quotas add up to {promised:0.###} and the nodes have {present}. Lower them, or add nodes.");
        }
    }

    private static IEnumerable<QuotaSettings> Of(IEnumerable<QueueSettings> queues, string kind) => queues
        .SelectMany(queue => queue.Quotas.OrEmpty())
        .Where(quota => string.Equals(quota.Kind, kind, StringComparison.OrdinalIgnoreCase));
}
