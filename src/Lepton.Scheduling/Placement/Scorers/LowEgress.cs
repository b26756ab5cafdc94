using Lepton.Model;

namespace Lepton.Scheduling.Placement.Scorers;

/// <summary>One less for each dollar that it costs to bring the task's data to the region.</summary>
internal sealed class LowEgress : IRegionScorer
{
    public string Name => nameof(LowEgress);

    public double Score(TaskShape shape, Peer region) =>
        -(DataRoute.To(shape.Routes, region.Region)?.UsdMicros ?? 0) / 1e6;
}
