using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Finds quotas that limit nothing, as no node has their device, and those that nothing guarantees.</summary>
internal static class QuotaWarnings
{
    /// <returns>Null if there are none.</returns>
    public static ImmutableArray<string>? Of(RegionSettings settings, IEnumerable<Device> devices)
    {
        var there = devices.Select(device => (Kind: device.Kind.ToString(), device.Model)).Distinct().ToList();
        var known = there.Select(device => device.Kind.ToLowerInvariant()).Union(there.Select(device => device.Model));
        var names = string.Join(", ", [ResourceWords.Cpu, ResourceWords.Memory, .. known]);
        ImmutableArray<string> warnings =
        [
            .. from queue in settings.Queues.OrEmpty()
               from quota in queue.Quotas.OrEmpty()
               let kind = ResourceWords.NameOf(quota.Kind)
               where kind is not (ResourceWords.Cpu or ResourceWords.Memory)
               where !there.Exists(device => ModelName.Is(device.Kind, kind) || ModelName.Is(device.Model, kind))
               select $"queue {queue.Name}: the quota for '{quota.Kind}' limits nothing, as no node of "
                   + $"{settings.Region} has such a device. Its nodes have: {names}.",
            .. QuotaGuarantees.Warnings(settings, [.. devices]).Select(one => one.Warning),
        ];
        return warnings.IsEmpty ? null : warnings;
    }
}
