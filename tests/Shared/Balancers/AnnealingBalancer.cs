using Lepton.Scheduling.Annealing;
using Lepton.Scheduling.Placement.Devices;

namespace Lepton.Scheduling.Balancing;

/// <summary>
/// Simulated annealing chooses which nodes are emptied, and where to; the rest is done, and proved, as by
/// <see cref="GreedyBalancer"/>.
/// </summary>
/// <remarks>Cost: <see cref="ProposalsPerTask"/> proposals for each task that may move, some 100 ns each.</remarks>
public sealed class AnnealingBalancer(ulong seed) : ILocalBalancer
{
    private const long ProposalsPerTask = 500;

    private static readonly Cooling Cooling = new(EmptyingState.WorthOfNode / 4, EmptyingState.WorthOfNode / 2000);

    private static readonly Neighbourhood Around = new()
    {
        Swaps = 0, Reliefs = 0, Displacements = 0, Homes = 0.3, Toll = 0, Draws = 1,
    };

    public string Name => "annealing";

    public LocalPlan Plan(RegionLayout layout, BalanceLimits limits)
    {
        var state = new EmptyingState(layout, limits);
        var movable = Enumerable.Range(0, layout.Tasks.Length).Where(state.MayMove).ToArray();
        if (movable.Length > 0)
        {
            var energy = new EmptyingEnergy(state);
            Annealer.Run(
                ref energy, movable, [.. Enumerable.Range(0, layout.Nodes.Count)], Around, Cooling,
                new SeedStream(seed), ProposalsPerTask * movable.Length, CancellationToken.None);
        }

        return GreedyBalancer.Plan(layout, limits, state.Advice());
    }
}
