using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Spot;

/// <summary>The end of the agent's allocation. The agent drains before it, as it does for a spot notice.</summary>
internal sealed record KnownEnd(DateTimeOffset At, TimeSpan DrainFor)
{
    public const int DefaultDrainSeconds = 300;

    /// <summary>By default Slurm sends SIGKILL 30 s after SIGTERM. The job's script needs time to clean up.</summary>
    public static readonly TimeSpan KillWait = TimeSpan.FromSeconds(25);

    /// <summary>Slurm may signal all processes, so a task may end this long before its agent knows why.</summary>
    public static readonly TimeSpan SignalDelay = TimeSpan.FromSeconds(2);

    public DateTimeOffset DrainsAt => At - DrainFor;

    /// <summary>Calls back once, with the time that the node has left.</summary>
    public async Task Watch(Action<TimeSpan> drain, TimeProvider time, ILogger log, CancellationToken cancel)
    {
        // A single timer would miss a step of the wall clock.
        while (time.GetUtcNow() < DrainsAt) await Task.Delay(NoticeWatch.PollEvery, time, cancel);
        SpotEvents.Drains(log, At);
        drain(At - time.GetUtcNow());
    }
}
