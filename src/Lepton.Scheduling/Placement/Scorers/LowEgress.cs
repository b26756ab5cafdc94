using Lepton.Model;

namespace Lepton.Scheduling.Placement.Scorers;

/// <summary>1 where bringing the task's data is free, a half where it costs a dollar; 0 without a route.</summary>
internal sealed class LowEgress : IRegionScorer
{
    public string Name => nameof(LowEgress);

    public double Score(TaskShape shape, Peer region) =>
        DataRoute.To(shape.Routes, region.Region) is { } route ? 1 / (1 + (route.UsdMicros / 1e6)) : 0;
}
