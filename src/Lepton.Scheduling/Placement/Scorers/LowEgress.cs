using Lepton.Model;

namespace Lepton.Scheduling.Placement.Scorers;

/// <summary>1 where bringing the task's data is free, a half where it costs a dollar; 0 without a route.</summary>
internal sealed class LowEgress : IRegionScorer
{
    public string Name => nameof(LowEgress);

    public double Score(TaskShape shape, Peer region)
    {
        if (DataRoute.To(shape.Routes, region.Region) is not { } route) return 0;
        var saved = shape.CopiedBytes(region.Region, region.Has) * route.UsdMicrosPerByte;
        return 1 / (1 + (Math.Max(0, route.UsdMicros - saved) / 1e6));
    }
}
