using Orleans;

namespace Lepton.Model;

/// <summary>Marks a task whose working files are kept.</summary>
/// <param name="Steps">The number of steps in the job. Only agents of 0.6.0 read the numbers, for their limit.</param>
/// <param name="Tasks">The number of tasks in this step.</param>
[GenerateSerializer, Immutable, Alias("WorkingFileShare")]
internal sealed record WorkingFileShare([property: Id(0)] int Steps, [property: Id(1)] int Tasks);
