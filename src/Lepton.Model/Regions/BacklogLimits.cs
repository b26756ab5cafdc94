using Orleans;

namespace Lepton.Model;

/// <summary>How many unfinished jobs a region holds, and how large they may be together.</summary>
[GenerateSerializer, Immutable, Alias("BacklogLimits")]
internal sealed record BacklogLimits(
    [property: Id(0)] long Jobs,
    [property: Id(1)] long Bytes,
    [property: Id(2)] long TeamJobs,
    [property: Id(3)] long TeamBytes);
