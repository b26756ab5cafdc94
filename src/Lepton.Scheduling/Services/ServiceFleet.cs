using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Services;

/// <summary>Lets the regions of a service follow the fleet, when a region is removed or joins.</summary>
internal static class ServiceFleet
{
    /// <summary>Returns the next definition; null if nothing changes, or another region decides.</summary>
    /// <remarks>One region decides, so that two with different views of the fleet do not undo each other.</remarks>
    public static ServiceDefinition? Follow(
        ServiceDefinition service, RegionId self, ImmutableArray<PeerView> peers, DateTimeOffset now)
    {
        if (service.Find(service.Current)?.Spec.Groups[0].Template is not { } template) return null;
        var members = peers.Select(peer => peer.Region).Append(self).Order().ToList();
        var kept = service.Regions.RemoveAll(region => !members.Contains(region));
        if (kept.Concat(members.Where(service.Allows)).FirstOrDefault() != self) return null;

        // A region that joins checks the spec itself, like one that was away at the submit.
        var before = service.Fleet.IsDefault ? members.Union(service.Regions).ToList() : [.. service.Fleet];
        var able = peers.Where(one => one.Summary is not null);
        var joined = able.Select(peer => peer.Region).Append(self).Except(before).Order().ToList();
        var room = service.Rules is { FleetMax: { } most, Min: > 0 and var min } ? most / min : int.MaxValue;
        var added = joined.Except(kept).Where(region => service.Allows(region) && !template.Avoid.Contains(region.Value)
            && (template.Regions.IsEmpty || template.Regions.Contains(region))).Take(room - kept.Length).ToList();
        if (added.Count == 0 && (kept.IsEmpty || kept.Length == service.Regions.Length)) return null;
        return service.DecidedBy(self, now) with
        {
            Regions = kept.AddRange(added),
            Unchecked = [.. service.Unchecked.OrEmpty().Intersect(kept), .. added],
            Fleet = [.. before.Intersect(members), .. joined],
        };
    }
}
