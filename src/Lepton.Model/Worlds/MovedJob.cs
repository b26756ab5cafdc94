using Orleans;

namespace Lepton.Model;

/// <summary>A job of which one move of a plan stops tasks or gangs.</summary>
/// <param name="Move">The move's place among those of the plan.</param>
[GenerateSerializer, Immutable, Alias("MovedJob")]
internal sealed record MovedJob(
    [property: Id(0)] int Move,
    [property: Id(1)] JobId Job,
    [property: Id(2)] string Name,
    [property: Id(3)] TenantId Team,
    [property: Id(4)] int Pieces);
