using Lepton.Model;

namespace Lepton.Scheduling.Placement.Filters;

/// <summary>Keeps tasks to the market that they allow, and to the offers that their deadline has chosen.</summary>
internal sealed class SpotMarket : IFilter
{
    public string Name => nameof(SpotMarket);

    public bool IsLasting => true;

    public bool TurnsDown(TaskShape shape, NodeEntry node) => node.Spec is { } spec
        && (!shape.Spot.Takes(spec) || shape.Offers?.Allows(node.Id.Region, spec) == false);

    public FilterWords Words(TaskShape shape) => shape.Spot switch
    {
        _ when shape.Offers is not null => new("are not what its deadline has chosen", "wait for the chosen machines"),
        SpotChoice.Never => new("are spot nodes", "say `spot: allow`, if the task may be preempted"),
        SpotChoice.Only => new("are no spot nodes", "say `spot: allow`, or start an agent with --spot"),
        _ => new("are rented on demand", "wait for a spot node, or say `spot: never`"),
    };
}
