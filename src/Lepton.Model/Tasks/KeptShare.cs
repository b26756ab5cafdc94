using Orleans;

namespace Lepton.Model;

/// <summary>The part of a task's kept run time that it spent on one allocation.</summary>
[GenerateSerializer, Immutable, Alias("KeptShare")]
internal sealed record KeptShare([property: Id(0)] Allocation On, [property: Id(1)] TimeSpan Time);
