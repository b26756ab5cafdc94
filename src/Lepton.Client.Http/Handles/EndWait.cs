using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>One wait for a job or a task. The server answers at its end, and polling is the fallback.</summary>
internal sealed class EndWait(ILepton lepton, TimeProvider time)
{
    /// <summary>The standard resilience handler of an app's HttpClient gives each request 10 s.</summary>
    public const int HandleSeconds = 8;

    /// <summary>To follow more ends of a job's other tasks would cost more than to poll for the one task.</summary>
    private const int OtherEndsAtMost = 100;

    private string? _cursor;
    private int _otherEnds;
    private bool _polls;

    /// <summary>How long calls may fail one after another.</summary>
    public TimeSpan Patience { get; init; } = Polling.Patience;

    /// <param name="look">Gets the job, and may show it.</param>
    /// <param name="seconds">The longest time until the next look.</param>
    public Task<JobDetail> Job(
        Func<CancellationToken, Task<JobDetail>> look, Func<int> seconds, CancellationToken cancel) =>
        Polling.Until(
            look, job => TaskStates.IsJobOver(job.State), (job, c) => Wait(job.Id, null, seconds(), c), Patience,
            time, cancel);

    /// <inheritdoc cref="Job"/>
    public Task<TaskDetail> Task(
        Func<CancellationToken, Task<TaskDetail>> look, Func<int> seconds, CancellationToken cancel) =>
        Polling.Until(
            look, task => TaskStates.IsOver(task.State), (t, c) => Wait(t.Job, t.Id, seconds(), c), Patience,
            time, cancel);

    /// <summary>Returns whether the next look is due at once.</summary>
    private async Task<bool> Wait(string job, string? task, int seconds, CancellationToken cancel)
    {
        if (_polls) return false;
        var began = time.GetTimestamp();
        var filter = new EndsFilter { Cursor = _cursor, Limit = task is null ? 0 : 20, WaitSeconds = seconds };
        try
        {
            var ends = await lepton.WaitForEndsAsync(job, filter, cancel);
            _cursor = task is null ? null : ends.Cursor;
            _otherEnds += ends.Items.Length;

            // An end is reported once. If the next look does not show it yet, polling finds it.
            _polls = ends.Complete || _otherEnds >= OtherEndsAtMost || ends.Items.Any(ended => ended.Id == task);
            return _polls || !ends.Items.IsEmpty || time.GetElapsedTime(began) >= TimeSpan.FromSeconds(seconds / 2.0);
        }
        catch (Exception e) when (e is LeptonException or NotSupportedException)
        {
            // A short timeout or a proxy may cut the call.
            _polls = true;
            return false;
        }
    }
}
