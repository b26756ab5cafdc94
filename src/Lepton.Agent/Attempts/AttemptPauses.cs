using System.Globalization;
using Lepton.Agent.Keeping;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>Carries out the pauses of one attempt, and reports each once, whoever began it.</summary>
internal sealed class AttemptPauses(
    AttemptId attempt, AttemptFolder folder, DeadlineFile deadline, TimeProvider clock, IAttemptReports reports)
{
    private const string TotalName = "paused.total";

    private readonly Lock _gate = new();
    private IExecution? _execution;
    private bool _isReported;

    /// <summary>When its last pause ended; null if this agent has ended none.</summary>
    public DateTimeOffset? ResumedAt
    {
        get
        {
            lock (_gate) return field;
        }

        private set;
    }

    public bool IsPaused => _execution is { Exited.IsCompleted: false, PausedSince: not null };

    /// <summary>The length of the pauses that were over when an earlier agent last resumed the attempt.</summary>
    public static TimeSpan TotalOf(AttemptFolder folder) =>
        long.TryParse(WholeFile.Line(Path.Combine(folder.Path, TotalName)), CultureInfo.InvariantCulture, out var ticks)
            ? TimeSpan.FromTicks(ticks)
            : TimeSpan.Zero;

    /// <summary>To be called before the start of the attempt is reported.</summary>
    public void Follow(IExecution execution) => _execution = execution;

    /// <summary>Reports a pause that the keeper or its guard has begun.</summary>
    public void Look()
    {
        lock (_gate)
        {
            if (_isReported || _execution is not { Exited.IsCompleted: false, PausedSince: { } since }) return;
            _isReported = true;
            reports.Paused(attempt, since);
        }
    }

    public async Task Pause()
    {
        if (_execution is { } execution) await execution.Pause();
        Look();
    }

    public async Task Resume(TimeSpan total)
    {
        if (_execution is not { } execution) return;
        lock (_gate) (_isReported, ResumedAt) = (true, clock.GetUtcNow());
        Keep(total);

        // An agent that stood still since the region's answer may have lost the lease again.
        if (HasLease) await execution.Resume();
        if (!HasLease) await execution.Pause();
        lock (_gate) _isReported = false;
        Look();
    }

    private bool HasLease => deadline.Until > clock.GetUtcNow();

    private void Keep(TimeSpan total)
    {
        try
        {
            WholeFile.Write(Path.Combine(folder.Path, TotalName), FormattableString.Invariant($"{total.Ticks}\n"));
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException)
        {
            // Only an agent that adopts the attempt would miss the total.
        }
    }
}
