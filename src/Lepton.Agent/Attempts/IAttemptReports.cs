using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>Who hears what becomes of attempts. Called from any thread.</summary>
internal interface IAttemptReports
{
    /// <summary>The process runs.</summary>
    void Started(AttemptId attempt, DateTimeOffset at);

    /// <summary>The task reported figures.</summary>
    void Reported(AttemptId attempt, ImmutableArray<MetricValue> metrics);

    /// <summary>The steps of its metrics have changed.</summary>
    void Progressed(AttemptId attempt, StepProgress progress)
    {
    }

    /// <summary>What the watchdog judges it by has changed.</summary>
    void Observed(AttemptId attempt, AttemptActivity activity)
    {
    }

    /// <summary>The use of its devices was measured.</summary>
    void Measured(AttemptId attempt, AttemptUsage usage)
    {
    }

    /// <summary>So far is the transfer of its inputs or checkpoint; null: it is over.</summary>
    void Fetches(AttemptId attempt, FetchProgress? progress)
    {
    }

    /// <summary>It has reached a further rung of early stopping; these are all its scores.</summary>
    void Reached(AttemptId attempt, ImmutableArray<double> rungs)
    {
    }

    /// <summary>It is a replica that has begun to take requests, or has ceased to.</summary>
    void Ready(AttemptId attempt, bool isReady)
    {
    }

    /// <summary>The probe of a replica fails for this reason; null: it passes.</summary>
    void Probed(AttemptId attempt, string? seen)
    {
    }

    /// <summary>The region has a new set of its checkpoint files.</summary>
    void Saved(AttemptId attempt, KeptCheckpoint checkpoint);

    /// <summary>Its checkpoint folder has more than the region; null: it has not.</summary>
    void Saving(AttemptId attempt, SaveReport? report)
    {
    }

    /// <summary>The attempt is frozen since then. Each pause is reported once.</summary>
    void Paused(AttemptId attempt, DateTimeOffset since);

    /// <summary>The command has exited. The end follows when its outputs are uploaded.</summary>
    void Exited(AttemptId attempt)
    {
    }

    /// <summary>Nothing of the attempt lives, and its uploads take a while.</summary>
    void Released(AttemptId attempt, ProgramExit exit)
    {
    }

    /// <summary>Its program has completed a save, which the region does not have yet.</summary>
    void SaveCompleted(AttemptId attempt, CompletedSave save)
    {
    }

    /// <summary>The download of a checkpoint for a coming attempt has advanced or ended.</summary>
    void Prefetched(PrefetchState state)
    {
    }

    /// <summary>A stopped member of a gang is not stuck in a collective.</summary>
    void NeedsGrace(AttemptId attempt)
    {
    }

    /// <summary>Nothing of the attempt lives any more and what is worth keeping is kept.</summary>
    void Ended(AttemptId attempt, AttemptEnd end);
}
