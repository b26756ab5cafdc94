using Orleans;

namespace Lepton.Contracts;

/// <summary>Answers lists from an index, or gives null. The key says which jobs it holds.</summary>
internal interface IListIndexGrain : IGrainWithIntegerKey
{
    Task<JobPage?> Jobs(JobQuery query);

    Task<TaskPage?> Tasks(TaskQuery query);
}
