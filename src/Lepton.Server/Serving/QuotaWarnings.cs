using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Finds quotas that limit nothing, as no node has their device, and those that nothing guarantees.</summary>
internal static class QuotaWarnings
{
    /// <returns>Null if there are none.</returns>
    public static ImmutableArray<string>? Of(
        RegionSettings settings, IEnumerable<Device> devices, IEnumerable<PeerView> peers)
    {
        var there = devices.Select(device => (Kind: device.Kind.ToString(), device.Model)).Distinct().ToList();
        var known = there.Select(device => device.Kind.ToLowerInvariant()).Union(there.Select(device => device.Model));
        var names = string.Join(", ", [ResourceWords.Cpu, ResourceWords.Memory, .. known]);
        var others = peers.Where(peer => settings.Fleet.Contains(peer.Region)).Select(peer => peer.Summary);
        ImmutableArray<string> warnings =
        [
            .. from queue in settings.Queues.OrEmpty()
               from quota in queue.Quotas.OrEmpty()
               let kind = ResourceWords.NameOf(quota.Kind)
               where kind is not (ResourceWords.Cpu or ResourceWords.Memory)
               where !there.Exists(device => ModelName.Is(device.Kind, kind) || ModelName.Is(device.Model, kind))
               select $"queue {queue.Name}: the quota for '{quota.Kind}' limits nothing, as no node of "
                   + $"{settings.Region} has such a device. Its nodes have: {names}.",
            .. QuotaGuarantees.Warnings(settings, [.. devices], [.. others]).Select(one => one.Warning),
        ];
        return warnings.IsEmpty ? null : warnings;
    }

    /// <summary>Returns a note for work in the default queue that asks for what this queue can only borrow.</summary>
    public static string? OfBorrower(JobSpec spec, ImmutableArray<string> borrowed)
    {
        if (spec.Queue != QueueSettings.DefaultName) return null;
        var asks = spec.Templates().SelectMany(task => task.Demand.DeviceAsks().ToArray()).ToList();
        var kinds = borrowed.OrEmpty().Select(ResourceWords.NameOf).Where(IsAsked).ToList();
        return kinds.Count == 0 ? null
            : $"queue {spec.Queue} has no quota of {string.Join(" or ", kinds)}, so this job only borrows, and is "
                + "preempted when an owner needs its quota. To use your team's quota, name its queue (lepton queues).";

        bool IsAsked(string kind) => kind is ResourceWords.Cpu or ResourceWords.Memory || asks.Exists(
            ask => ModelName.Is(ask.Kind.ToString(), kind) || ask.Models.OrEmpty().Any(one => ModelName.Is(one, kind)));
    }
}
