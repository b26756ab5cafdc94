using Lepton.Agent.Attempts;
using Lepton.Agent.Volumes;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Tells whether a program writes to its checkpoint folder, which may be on a volume.</summary>
internal sealed class CheckpointWrites(
    Assignment assignment, AttemptFolder folder, IReadOnlyList<Volume> volumes, TimeProvider clock)
{
    private const int EntriesAtMost = 100_000;

    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(250);

    /// <summary>A call into a file system whose server is gone may never return.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);

    private readonly string? _onVolume = TaskVolumes.CheckpointFolder(volumes, assignment.Run);

    /// <summary>Null if the task has no checkpoints on a volume, or the volume does not answer.</summary>
    public async Task<bool?> OnVolumeSince(DateTimeOffset since) => _onVolume is null ? null : await Since(since);

    /// <summary>The time of the newest write below the folder. The call may block.</summary>
    public DateTime Newest() => WriteTimes().DefaultIfEmpty().Max();

    /// <summary>Reports a stopped member of a gang that needs its whole grace.</summary>
    public async Task WatchStop(AttemptEndCause cause, Task exited, IAttemptReports reports)
    {
        // The times of files are coarse, and a save may have begun just before the stop.
        var since = clock.GetUtcNow() - TimeSpan.FromMilliseconds(20);
        while (cause == AttemptEndCause.Preempted && await Since(since) == false)
        {
            await exited.WaitAsync(s_lookEvery).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (exited.IsCompleted) return;
        }

        reports.NeedsGrace(assignment.Attempt);
    }

    private IEnumerable<DateTime> WriteTimes()
    {
        var own = volumes.Where(volume => assignment.Run.Template.Volumes?.Contains(volume.Name) == true);
        var top = new ConfinedFolder(_onVolume ?? folder.Checkpoint, folder.OfTask.Concat(own.Select(one => one.Path)));
        return top.Entries().Where(entry => entry.Kind != FileKind.Link).Take(EntriesAtMost)
            .Select(entry => entry.ReadState()?.WrittenAt ?? 0)
            .Select(at => DateTime.UnixEpoch.AddTicks(at / TimeSpan.NanosecondsPerTick));
    }

    private async Task<bool?> Since(DateTimeOffset since)
    {
        var byFileClock = (TimeProvider.System.GetUtcNow() - (clock.GetUtcNow() - since)).UtcDateTime;
        try
        {
            return await Task.Run(() => WriteTimes().Any(at => at >= byFileClock)).WaitAsync(s_limit);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}
