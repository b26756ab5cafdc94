using Orleans;

namespace Lepton.Contracts;

/// <summary>Answers lists from the region's index; null: the caller has to read the store. Key 0.</summary>
internal interface IListIndexGrain : IGrainWithIntegerKey
{
    Task<JobPage?> Jobs(JobQuery query);

    Task<TaskPage?> Tasks(TaskQuery query);
}
