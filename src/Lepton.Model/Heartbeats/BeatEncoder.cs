using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>
/// What an agent knows of the heartbeat that its silo has last answered. It leaves that out of the next one.
/// </summary>
/// <param name="Known">The heartbeat as the silo has it.</param>
/// <param name="MetricsAt">When all metrics were last sent, on the agent's monotonic clock.</param>
internal sealed record BeatEncoder(AgentBeat Known, TimeSpan MetricsAt)
{
    /// <summary>How often the silo wants metrics.</summary>
    public TimeSpan MetricsEvery { get; init; }

    /// <summary>Returns what to send, and the encoder that counts once the silo has answered it.</summary>
    public (Message Sent, BeatEncoder Next) Encode(AgentBeat beat, TimeSpan now)
    {
        var rest = beat with
        {
            Sequence = beat.Sequence - 1, LeaseLeft = Known.LeaseLeft, Attempts = Known.Attempts, Loads = Known.Loads,
        };
        if (rest != Known) return (beat, new BeatEncoder(beat, now));

        var areMetricsDue = now - MetricsAt >= MetricsEvery;
        var gone = Known.Attempts.ToDictionary(held => held.Attempt);
        var changed = new List<AgentAttempt>();
        foreach (var held in beat.Attempts)
        {
            var isKnown = gone.Remove(held.Attempt, out var known)
                && known == (areMetricsDue ? held : WithMetricsOf(known, held));
            if (!isKnown) changed.Add(held);
        }

        var delta = new BeatDelta(beat.Sequence, beat.LeaseLeft)
        {
            Changed = changed.Count == 0 ? null : [.. changed],
            Gone = gone.Count == 0 ? null : [.. gone.Keys],
            Loads = beat.Loads != Known.Loads && (areMetricsDue || IsUrgent(beat.Loads)) ? [.. beat.Loads] : null,
        };
        return (delta, new BeatEncoder(delta.ApplyTo(Known)!, areMetricsDue ? now : MetricsAt));
    }

    /// <summary>The first rate is sent at once, because the order of a queue depends on it.</summary>
    private static AgentAttempt WithMetricsOf(AgentAttempt known, AgentAttempt held) => held with
    {
        Metrics = known.Metrics,
        Usage = known.Usage,
        Progress = known.Progress?.StepsPerSecond is null && held.Progress?.StepsPerSecond is not null
            ? held.Progress
            : known.Progress,
    };

    /// <summary>The node decides by a device's health, and by whether it computes at all.</summary>
    private bool IsUrgent(ImmutableArray<DeviceLoad> loads) =>
        !loads.Select(StateOf).SequenceEqual(Known.Loads.Select(StateOf));

    private static (string Uuid, DeviceReading? Health, bool IsIdle, bool IsMute) StateOf(DeviceLoad load) =>
        (load.Uuid, load.Reading, load.KernelPercent is 0, load.KernelPercent is null);
}
