using Lepton.Model;

namespace Lepton.Scheduling.Services;

/// <summary>Keeps the replicas of all regions within <see cref="ServiceRules.FleetMax"/>.</summary>
/// <remarks>
/// A region takes what the others have left. If two take it at once, both see the excess, and the one with more
/// replicas gives way. A replica that finds no place counts for nothing, so a full region leaves its part to others.
/// </remarks>
internal static class FleetLimit
{
    /// <summary>Returns how many of the wanted replicas the region may have.</summary>
    /// <param name="own">Its present count and its capacity.</param>
    /// <param name="others">The regions that answer. A silent one counts with <c>min</c>.</param>
    public static int Allowed(
        int wanted, ServiceDefinition service, ServiceStatus own, IEnumerable<ServiceStatus> others)
    {
        if (service.Rules is not { FleetMax: { } most, Min: var min }) return wanted;
        var known = others.Append(own).ToDictionary(status => status.Region, Held);
        var held = service.Regions.Select(region => known.GetValueOrDefault(region, min)).ToList();
        var left = most - held.Sum();
        for (; left < 0 && held.Max() > min; left++) held[held.LastIndexOf(held.Max())]--;
        var allowed = held[service.Regions.IndexOf(own.Region)] + Math.Max(0, left);

        // One waiting replica shows when a full region has capacity again.
        if (own.Capacity is { } capacity && allowed >= capacity) allowed = capacity + 1;
        return Math.Min(wanted, Math.Max(min, allowed));
    }

    private static int Held(ServiceStatus status) => Math.Min(status.Desired, status.Capacity ?? int.MaxValue);
}
