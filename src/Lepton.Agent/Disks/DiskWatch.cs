using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Disks;

/// <summary>
/// For an agent that shares its disk with its region: ends the task that fills it, before the region cannot write any
/// more. That is the one that grows most. Its files stay, so a task that has stopped growing is left alone.
/// </summary>
internal sealed class DiskWatch(IDisk disk, long keepFree, ILogger log)
{
    private static readonly TimeSpan s_every = TimeSpan.FromMilliseconds(250);

    /// <summary>Between the two looks that tell who grows.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Who grows so fast that the rest of the disk lasts less than a minute fills it; who writes a line of log now and
    /// then does not.
    /// </summary>
    private const int PausesInMinute = 600;

    private const long LeastGrowth = 64 * 1024;

    /// <summary>
    /// Looks without anybody who grows before that is logged, and looks that an ended task has to be gone.
    /// </summary>
    private const int QuietLooks = 10, LooksToEnd = 40;

    private AttemptId? _ended;
    private int _looksSince;
    private int _quietLooks;
    private bool _isSaid;

    /// <summary>Watches until it is cancelled.</summary>
    public async Task Run(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(s_every);
        try
        {
            while (await timer.WaitForNextTickAsync(stop)) await Look(() => Task.Delay(s_pause, stop));
        }
        catch (OperationCanceledException)
        {
            // The agent goes down.
        }
    }

    /// <summary>
    /// One look. Ends at most one task, and no second one before the first is gone.
    /// </summary>
    /// <param name="pause">Time in which somebody may grow.</param>
    public async Task Look(Func<Task> pause)
    {
        if (disk.FreeBytes() >= keepFree)
        {
            (_quietLooks, _isSaid, _ended) = (0, false, null);
            return;
        }

        if (_ended is { } before && disk.IsRunning(before) && ++_looksSince < LooksToEnd) return;
        var first = disk.Taken();
        await pause();
        var now = disk.Taken();
        var (grower, growth) = now.Select(t => (t.Key, Growth: t.Value - first.GetValueOrDefault(t.Key)))
            .DefaultIfEmpty().MaxBy(t => t.Growth);
        if (growth >= LeastGrowth && growth * PausesInMinute >= disk.FreeBytes())
        {
            End(grower, now[grower]);
            return;
        }

        if (++_quietLooks < QuietLooks || _isSaid) return;
        _isSaid = true;
        DiskEvents.FilledByOthers(log, Readable.Size(disk.FreeBytes()), Readable.Size(disk.TotalBytes()));
    }

    private void End(AttemptId attempt, long bytes)
    {
        (_ended, _looksSince, _quietLooks) = (attempt, 0, 0);
        var free = disk.FreeBytes();
        DiskEvents.Ended(log, attempt, Readable.Size(bytes), Readable.Size(free));
        disk.End(
            attempt,
            $"it filled the disk on which its region lives: {attempt.Task} took {Readable.Size(bytes)}, and "
            + $"{Readable.Size(free)} of {Readable.Size(disk.TotalBytes())} were left. Its files are kept. "
            + $"To free the space, run: lepton delete {attempt.Task.Job}");
    }
}
