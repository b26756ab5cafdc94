using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Schedules: specs that are submitted at set times. A team of null is the caller's own.</summary>
public interface ILeptonSchedules
{
    /// <summary>Creates the schedule of a spec that has a <c>schedule</c>, or updates the one of that name.</summary>
    Task<ScheduleDetail> ApplyScheduleAsync(string specJson, CancellationToken cancel = default);

    /// <summary>Lists the schedules of a team. Without one, an operator gets those of all.</summary>
    Task<Page<ScheduleDetail>> ListSchedulesAsync(string? team = null, CancellationToken cancel = default);

    /// <summary>Reads a schedule with its next times and latest runs.</summary>
    Task<ScheduleDetail> GetScheduleAsync(string name, string? team = null, CancellationToken cancel = default);

    /// <summary>Submits no more jobs until the schedule is resumed.</summary>
    Task<ScheduleDetail> PauseScheduleAsync(string name, string? team = null, CancellationToken cancel = default);

    /// <summary>Continues with the next due time. Those of the pause get no job.</summary>
    Task<ScheduleDetail> ResumeScheduleAsync(string name, string? team = null, CancellationToken cancel = default);

    /// <summary>Submits a job now, also while the schedule is paused or another of its jobs runs.</summary>
    Task<SubmitAccepted> RunScheduleAsync(
        string name, string? team = null, string? idempotencyKey = null, CancellationToken cancel = default);

    /// <summary>Removes a schedule. Its jobs continue.</summary>
    Task<ScheduleDetail> RemoveScheduleAsync(string name, string? team = null, CancellationToken cancel = default);
}
