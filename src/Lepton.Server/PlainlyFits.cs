using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// Whether a look at the last picture of the fleet is enough to let a job in: its queue exists and could hold each task, and each task asks for
/// nothing but room that some node has, were it empty. Of everything else the regions are asked themselves.
/// </summary>
/// <remarks>It never refuses. It may say yes only where a region's trial placement would say so too.</remarks>
internal static class PlainlyFits
{
    public static bool Of(JobSpec spec, RegionId owner, IReadOnlyList<FleetPicture.RegionAnswer> fleet)
    {
        var own = fleet.Where(r => r.Region == owner).Select(r => QueueOf(r, spec.Queue)).FirstOrDefault();
        if (own is null) return false;

        // The owner itself refuses a team that its queue does not take.
        if (!IsAmong(spec.Tenant, own.Teams)) return true;
        var held = fleet.SelectMany(region => region.View?.Summary.HeldTeams.OrEmpty() ?? []);
        if (held.Any(state => state.Budget.Team == spec.Tenant)) return false;
        foreach (var group in spec.Groups)
        {
            var template = group.Template;
            if (!IsPlain(template)) return false;
            var open = fleet.Where(r => QueueOf(r, spec.Queue) is { } queue && !IsBeyond(queue, template.Demand)
                && IsAmong(spec.Tenant, queue.Teams)
                && queue.Limits?.Refuse(spec.Priority, template, spec.Queue, r.Region) is null
                && (template is { Preemptible: true, MaxMoves: not 0 } || queue.Ceilings.IsEmpty));
            foreach (var pin in group.Inputs.OrEmpty().Select(PinOf).Distinct().DefaultIfEmpty())
            {
                if (!HasNode(template, spec.Tenant, open.Where(r => pin is null || r.Region == pin))) return false;
            }
        }

        return true;
    }

    /// <summary>Whether a task asks for nothing that the view of a single node leaves open.</summary>
    private static bool IsPlain(TaskTemplate task) =>
        task is { IsGang: false, NodeSelector.IsEmpty: true, Constraints.IsDefaultOrEmpty: true, DataRequired: false }
        && task is { Spread: null, Affinity.IsDefaultOrEmpty: true, AntiAffinity.IsDefaultOrEmpty: true }
        && !task.Inputs.OrEmpty().Any(CachedInput.IsKept);

    /// <summary>A task whose input is a file runs in the region of that file.</summary>
    private static RegionId? PinOf(InputRef input) =>
        input.Region is not null && DataUri.Parse(input.Uri).Scheme == DataScheme.File ? input.Region : null;

    private static QueueView? QueueOf(FleetPicture.RegionAnswer region, string name) =>
        region.View?.Queues.OrEmpty().FirstOrDefault(queue => queue.Name == name);

    private static bool IsBeyond(QueueView queue, Demand demand)
    {
        var devices = demand.NeedsDevices ? demand.DeviceAsks().Max(a => (long)a.Count * a.ShareMilli) : 0;
        foreach (var ceiling in queue.Ceilings)
        {
            var asked = ceiling.Kind.ToUpperInvariant() switch { "CPU" => demand.Capacity.MilliCpu, "MEMORY" => demand.Capacity.MemoryBytes, _ => devices };
            if (asked > ceiling.Most) return true;
        }

        return false;
    }

    private static bool HasNode(TaskTemplate template, TenantId team, IEnumerable<FleetPicture.RegionAnswer> fleet)
    {
        var (ofAgent, ofSilo) = (TaskNeeds.OfAgent(template), TaskNeeds.OfSilo(template));
        foreach (var region in fleet)
        {
            if (region.View is null || !Abilities.Cover(region.View.Summary.Abilities, ofSilo)) continue;
            if (!(template.Regions.IsDefaultOrEmpty || template.Regions.Contains(region.Region)) || Avoids(template, region.Region.Value)
                || template.Residency?.Allows(region.Region) == false) continue;
            if (!DataRoute.IsOpen(template.Routes, region.Region)) continue;
            foreach (var node in region.View.Nodes)
            {
                if (!IsAmong(team, node.Teams) || node.DrainsAt is not null) continue;
                if (!Abilities.Cover(node.Abilities.OrEmpty(), ofAgent, team)) continue;
                if (template.Spot == (node.IsSpot ? SpotChoice.Never : SpotChoice.Only)) continue;
                if (node.Taints.IsDefaultOrEmpty && !Avoids(template, node.Node.ToString()) && node.Total.Fits(template.Demand.Capacity) && Enforces(node, template.Demand) && HasDevices(node, template.Demand)) return true;
            }
        }

        return false;
    }

    private static bool IsAmong(TenantId team, ImmutableArray<TenantId> only) =>
        only.IsDefaultOrEmpty || only.Contains(team);

    private static bool Avoids(TaskTemplate template, string place) => !template.Avoid.IsDefaultOrEmpty && template.Avoid.Contains(place);

    private static bool Enforces(NodeView node, Demand demand) => (node.Isolation & demand.Isolation) == demand.Isolation;

    /// <summary>Whether the node, with every device free and in health, could fill one way of the demand.</summary>
    private static bool HasDevices(NodeView node, Demand demand)
    {
        if (!demand.NeedsDevices) return true;
        foreach (var ask in demand.DeviceAsks())
        {
            if (ask.MinDriver is { } driver && !DottedVersion.IsAtLeast(node.DriverVersion, driver)) continue;
            var alike = node.Devices.OrEmpty().Select(d => d.Device).Where(d => Looks(ask, d))
                .GroupBy(d => (d.Model, d.Emulated, Island: ask is { OneIsland: true, Count: > 1 } ? d.Island ?? -1 : 0));
            if (alike.Any(g => g.Key.Island >= 0 && g.Count() >= ask.Count)) return true;
        }

        return false;
    }

    private static bool Looks(DeviceAsk ask, Device d) =>
        d.Kind == ask.Kind && !d.MigMode && !(ask.IsShare && d.IsWholeOnly) && d.MemoryBytes >= ask.MemoryBytes
        && (ask.Models.IsDefaultOrEmpty || ask.Models.Contains(d.Model, StringComparer.OrdinalIgnoreCase))
        && string.Equals(d.IsInstance ? d.MigProfile ?? "" : null, ask.MigProfile, StringComparison.OrdinalIgnoreCase)
        && (ask.MinComputeCapability is not { } least || d.ComputeCapability >= least);
}
