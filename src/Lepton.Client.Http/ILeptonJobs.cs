using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Jobs: submitted, described, listed, cancelled.</summary>
public interface ILeptonJobs
{
    /// <summary>
    /// Submits a spec of any kind (JSON or YAML). Returns when the job is durable. Repeating with the same key meets the same job and changes nothing.
    /// </summary>
    Task<SubmitAccepted> SubmitAsync(string specJson, SubmitOptions options, CancellationToken cancel = default);

    /// <summary>Stores content in the region, and returns the <c>artifact:</c> URI by which a spec names it.</summary>
    /// <param name="content">It must be able to seek. It is read from its start, and stays open.</param>
    /// <param name="within">The regions in which it may be stored; null: all.</param>
    Task<string> UploadAsync(
        Stream content, IReadOnlyList<string>? within = null, CancellationToken cancel = default);

    /// <summary>Reads a spec and says what it would become, or everything that is wrong with it. Stores nothing.</summary>
    Task<SpecCheck> ValidateAsync(string specJson, CancellationToken cancel = default);

    /// <summary>
    /// Asks every region what would become of a spec, were it submitted now: who could run it, when, at what price, and what stands against it. Stores
    /// nothing and uses no idempotency key.
    /// </summary>
    Task<SubmitOutlook> DryRunAsync(string specJson, CancellationToken cancel = default);

    Task<JobDetail> GetJobAsync(string id, CancellationToken cancel = default);

    /// <summary>The tasks that have ended after a cursor. No end is lost, but one may come twice.</summary>
    Task<TaskEnds> WaitForEndsAsync(string id, EndsFilter filter, CancellationToken cancel = default);

    /// <summary>How a job has spent its time. The index of a task limits that to the task, or to its gang.</summary>
    Task<JobGoodput> GetGoodputAsync(string id, int? task = null, CancellationToken cancel = default);

    /// <summary>How many of its tasks wait, run and are over.</summary>
    Task<JobProgress> GetProgressAsync(string id, CancellationToken cancel = default);

    /// <summary>The progress of a map, and the next of its ranges that have results.</summary>
    Task<MapPage> ReadMapAsync(string id, MapQuery query, CancellationToken cancel = default);

    /// <summary>Opens the results of the range that begins with this item: one JSON line for each item.</summary>
    Task<Stream> OpenMapRangeAsync(string id, int first, string? stepName = null, CancellationToken cancel = default);

    /// <summary>
    /// The events of jobs, until it is cancelled. It outlasts restarts and outages, and where events may be missing it
    /// yields a <see cref="JobEventKind.Gap"/>.
    /// </summary>
    IAsyncEnumerable<JobEvent> WatchJobsAsync(JobEventFilter filter, CancellationToken cancel = default);

    /// <summary>One page of a region's job events. <see cref="WatchJobsAsync"/> repeats it for all regions.</summary>
    Task<JobEventPage> ReadJobEventsAsync(JobEventQuery query, CancellationToken cancel = default);

    /// <summary>A page of jobs, newest first.</summary>
    Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel = default);

    /// <summary>
    /// Runs a job that is over again, as a new job of the same spec; the old one stays as it is. Returns when the new one
    /// is durable.
    /// </summary>
    Task<SubmitAccepted> RetryJobAsync(string id, RetryOptions options, CancellationToken cancel = default);

    /// <summary>Changes the priority, queue or time limit of a job, with the checks of a submit.</summary>
    Task<JobChange> UpdateJobAsync(string id, JobUpdate update, CancellationToken cancel = default);

    /// <summary>Lets no further task of a job start. Running tasks continue.</summary>
    Task<JobChange> HoldJobAsync(string id, string? reason = null, CancellationToken cancel = default);

    /// <summary>Ends the hold of a job. Only an operator can end the hold of an operator.</summary>
    Task<JobChange> ReleaseJobAsync(string id, CancellationToken cancel = default);

    /// <summary>Protects a job with its outputs, checkpoints and logs from retention, or ends that.</summary>
    Task<JobDetail> KeepJobAsync(string id, bool keep = true, CancellationToken cancel = default);

    /// <summary>
    /// Deletes ended jobs with their files and logs, or only their working files. A filter takes one page of jobs with
    /// each call; <see cref="LeptonDeletions.DeleteAllAsync"/> takes all.
    /// </summary>
    Task<DeletionReport> DeleteJobsAsync(DeleteOptions options, CancellationToken cancel = default);

    /// <summary>Asks all tasks of a job to end. Returns when the wish is durable; the tasks end later.</summary>
    Task<CancelAccepted> CancelJobAsync(string id, CancelOptions options, CancellationToken cancel = default);
}
