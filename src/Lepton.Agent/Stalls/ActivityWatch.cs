using System.Text.Json;
using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Agent.Stalls;

/// <summary>Watches the steps and checkpoint files of a running attempt, and reports its activity.</summary>
/// <remarks>A checkpoint counts when it is written, because its upload may come much later.</remarks>
internal sealed class ActivityWatch(
    Assignment assignment, CheckpointFolder folder, CheckpointWrites writes, TimeProvider clock,
    IAttemptReports reports)
{
    /// <summary>A large folder is listed less often: the pause is this many times as long as a listing.</summary>
    private const int PauseFactor = 20;

    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_pauseOnVolume = TimeSpan.FromSeconds(2);

    private readonly ActivityMeter _meter = new(assignment.Run.Template, clock.GetUtcNow());
    private IReadOnlyList<CheckpointPart>? _files = assignment.Run.Resumes ? null : [];
    private DateTimeOffset _listAt;
    private long _stepChanges;
    private Task<DateTime>? _volumeListing;
    private DateTime? _volumeWrittenAt;

    private DateTimeOffset Now => clock.GetUtcNow();

    public void Observe(ProgressMeter steps, AttemptPauses pauses)
    {
        var hasSaved = assignment.Run.Template.CheckpointPath is null ? HasNewFiles() : HasWrittenToVolume();
        var hasAdvanced = hasSaved || steps.Changes != _stepChanges;
        _stepChanges = steps.Changes;
        Report(hasAdvanced, pauses.IsPaused ? Now : pauses.ResumedAt);
    }

    /// <summary>The upload of its outputs is no stall.</summary>
    public void Exited() => Report(hasAdvanced: false, Now);

    private void Report(bool hasAdvanced, DateTimeOffset? interruptedAt)
    {
        if (interruptedAt is { } at) _meter.Interrupt(at);
        if (_meter.Observe(Now, hasAdvanced)) reports.Observed(assignment.Attempt, _meter.Activity);
    }

    /// <summary>A volume may hang, so it is listed in the background, and by one member of a gang.</summary>
    private bool HasWrittenToVolume()
    {
        var run = assignment.Run;
        if (run.Template.Progress is null || run.Task.Index > run.Gang?.Members[0]) return false;
        if (Now >= _listAt) _volumeListing ??= Task.Run(writes.Newest);
        if (_volumeListing is not { IsCompletedSuccessfully: true, Result: var newest }) return false;
        var before = _volumeWrittenAt;
        (_volumeWrittenAt, _volumeListing, _listAt) = (newest, null, Now + s_pauseOnVolume);
        return newest > before;
    }

    private bool HasNewFiles()
    {
        var (now, before) = (Now, _files);
        if (assignment.Run.Template is { Progress: null, CheckpointEvery: null } || now < _listAt) return false;
        try
        {
            var set = folder.Read();
            _files = [.. set.Parts, .. set.Logs.Where(log => !LogFiles.HasLogName(log.Name))];
        }
        catch (Exception failure)
            when (failure is InvalidDataException or IOException or UnauthorizedAccessException or JsonException)
        {
            // The program is replacing the files, and the next listing sees the change.
        }

        _listAt = now + s_shortestPause + ((Now - now) * PauseFactor);
        return before is not null && !before.SequenceEqual(_files!);
    }
}
