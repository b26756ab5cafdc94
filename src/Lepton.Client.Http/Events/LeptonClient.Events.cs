using System.Globalization;
using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    /// <inheritdoc/>
    public IAsyncEnumerable<JobEvent> WatchJobsAsync(JobEventFilter filter, CancellationToken cancel = default) =>
        JobEvents.Watch(this, filter, _time, cancel);

    /// <inheritdoc/>
    public Task<JobEventPage> ReadJobEventsAsync(JobEventQuery query, CancellationToken cancel = default)
    {
        var path = new Query("api/v1/job-events")
            .With("job", query.Job)
            .With("region", query.Region)
            .With("cursor", query.Cursor)
            .With("since", query.Since?.ToString("O", CultureInfo.InvariantCulture))
            .With("wait", query.WaitSeconds);
        return Get(path.ToString(), LeptonJson.Default.JobEventPage, cancel);
    }
}
