using Lepton.Client.Wire;

namespace Lepton.Local.Sample;

/// <summary>What the API reports about a sample job that has ended.</summary>
/// <param name="Job">The job, with the spec that the scheduler stored.</param>
/// <param name="Tasks">All its tasks.</param>
/// <param name="Cost">The cost of this job alone.</param>
internal sealed record SampleOutcome(JobDetail Job, IReadOnlyList<TaskSummary> Tasks, CostReport Cost);
