using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Follows a checkpoint folder without a manifest, and tells when a save is complete.</summary>
internal sealed class SaveWatch
{
    /// <summary>A program whose names have not repeated after so many pauses has no pattern.</summary>
    private const int PausesToLearn = 10;

    private static readonly TimeSpan s_longestQuiet = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan s_quietIfUnfinished = TimeSpan.FromMinutes(1);

    private readonly TimeSpan _least;
    private readonly DateTimeOffset _startedAt;
    private readonly QuietTime _quiet;
    private IReadOnlyList<CheckpointPart> _seen;
    private IReadOnlyList<CheckpointPart> _atPause;
    private DateTimeOffset? _writingSince;
    private bool _isBetweenFiles;
    private bool _wasComplete = true;
    private int _pauses;

    /// <param name="restored">The task's own files at its start. They show the pattern of its saves.</param>
    /// <param name="least">Shorter pauses never count.</param>
    public SaveWatch(IReadOnlyList<CheckpointPart> restored, DateTimeOffset startedAt, TimeSpan least)
    {
        (_seen, _atPause, _startedAt, _least, _quiet) = (restored, restored, startedAt, least, new(least));
        Pattern.Take(restored);
    }

    public SavePattern Pattern { get; } = new();

    /// <summary>The newest save of this attempt; null before its first pause.</summary>
    public SaveTime? Save { get; private set; }

    public DateTimeOffset ChangedAt => _quiet.Since;

    /// <summary>Hears at each pause whether the files that were written belong to the save before.</summary>
    public Action<bool>? Paused { get; init; }

    /// <summary>The first change since the last complete save; null if there is none.</summary>
    public DateTimeOffset? IncompleteSince { get; private set; }

    /// <summary>Whether files of the newest save are evidently still to come.</summary>
    public bool IsUnfinished => IncompleteSince is not null && (_isBetweenFiles || Pattern.Lacking is not null);

    /// <summary>The files that have changed since the last pause.</summary>
    public IEnumerable<CheckpointPart> Writing => _seen.Except(_atPause);

    /// <summary>Takes in the files. Returns true if they have changed.</summary>
    /// <param name="changedAt">When they changed, if they have.</param>
    public bool Look(IReadOnlyList<CheckpointPart> parts, DateTimeOffset changedAt)
    {
        if (parts.SequenceEqual(_seen)) return false;
        _quiet.Look(_seen = parts, changedAt);
        (_writingSince, IncompleteSince) = (_writingSince ?? changedAt, IncompleteSince ?? changedAt);
        return true;
    }

    /// <summary>Whether the files are a complete save at this time.</summary>
    /// <param name="isOpen">Whether a process has the file open for writing.</param>
    /// <param name="trustsFirst">A first save needs no longer a pause than later ones.</param>
    public bool IsComplete(DateTimeOffset now, Func<CheckpointPart, bool> isOpen, bool trustsFirst = false)
    {
        if (IncompleteSince is null) return true;
        if (now - ChangedAt < _least || Writing.Any(isOpen)) return false;
        Pause();
        var needed = IsUnfinished ? Max(s_quietIfUnfinished, Pattern.Duration * 2)
            : !Pattern.IsKnown && _pauses < PausesToLearn && !trustsFirst ? s_longestQuiet
            : _quiet.Needed < s_longestQuiet ? _quiet.Needed
            : s_longestQuiet;
        if (now - ChangedAt < needed) return false;
        (IncompleteSince, _wasComplete) = (null, true);
        return true;
    }

    /// <summary>Nothing is being written now.</summary>
    public void Pause()
    {
        if (_writingSince is not { } began) return;
        var written = Writing.ToList();
        var repeats = Pattern.Take(written);
        Paused?.Invoke(!repeats && written.Count > 0);
        if (repeats || Save is null || (_wasComplete && written.Count > 0))
        {
            Save = new SaveTime(began, began - (Save?.BeganAt ?? _startedAt), IsFirst: Save is null);
        }

        // Some programs remove their last save before they write the next.
        _isBetweenFiles = written.Count == 0
            ? !Pattern.IsIn(_seen)
            : written.Exists(part => SavePattern.IsTemporary(part.Name));
        (_atPause, _writingSince, _pauses) = (_seen, null, _pauses + 1);
        _wasComplete &= written.Count == 0;
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
