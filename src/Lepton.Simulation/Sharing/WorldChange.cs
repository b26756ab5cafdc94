using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Sharing;

/// <summary>What an operator does to a world while it runs.</summary>
internal sealed record WorldChange(DateTimeOffset At)
{
    /// <summary>The new queues with their whole quotas; unset if they stay.</summary>
    public ImmutableArray<QueueSettings> Queues { get; init; }

    public NodeId? Drained { get; init; }

    /// <summary>A drained node that takes work again.</summary>
    public NodeId? Ready { get; init; }

    /// <param name="misread">A planted bug: the settings that a region gets in place of the right ones.</param>
    public void Apply(Replay replay, RecordedWork work, Func<RegionSettings, RegionSettings> misread)
    {
        foreach (var (number, region) in Queues.IsDefault ? [] : work.Peers.Prepend(work.Region).Index())
        {
            replay.Apply(misread(region with { Queues = TwinWorld.SharedOut(Queues, number, region.Fleet.Length) }));
        }

        if (Ready is { } ready) replay.Cordon(ready, false);
        if (Drained is not { } node) return;
        replay.Cordon(node, true);
        var running = replay.Jobs.SelectMany(job => job.Tasks).Select(task => task.Attempt).OfType<ReplayedAttempt>()
            .Where(attempt => attempt.On is not []).ToList();
        var gangs = running.Where(one => one.Node == node && one.Gang is not null)
            .Select(one => one.Id.Task.Job).ToList();
        foreach (var attempt in running.Where(one => one.Node == node || gangs.Contains(one.Id.Task.Job)))
        {
            replay.Stop(new(attempt.Id, "Its node is drained.") { Cause = AttemptEndCause.Migrated });
        }
    }
}
