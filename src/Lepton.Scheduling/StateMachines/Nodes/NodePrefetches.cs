using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>Passes the region's prefetches on to the agent, for as long as the region repeats them.</summary>
internal sealed class NodePrefetches(NodeId node, RegionSettings settings)
{
    private readonly SortedDictionary<TaskId, (Prefetch Order, PrefetchState State, DateTimeOffset Until)> _all = [];

    public ImmutableArray<Prefetch> Orders => _all.Count == 0 ? default : [.. _all.Values.Select(one => one.Order)];

    public bool AreWanted(Moment now) => _all.Count > 0 && _all.Values.Any(one => one.Until > now.At);

    public PrefetchState Take(Prefetch order, NodeSpec? spec, Moment now, Effects effects)
    {
        var state = new PrefetchState(order.Restore.Task, order.Number, PrefetchPhase.Downloading);
        if (!Abilities.Of(spec).Contains(Ability.Prefetch)) return state with { Phase = PrefetchPhase.Skipped };

        // The first member restores a shared folder for all.
        if (order.Restore is { MayShareFolder: true, Rank: > 0 }
            && VolumeAbilities.CommonCheckpointVolume([Abilities.Of(spec)], order.Restore.Team) is not null)
        {
            return state with { Phase = PrefetchPhase.Skipped };
        }

        if (_all.TryGetValue(state.Task, out var known) && known.Order.Number.CompareTo(order.Number) >= 0)
        {
            (order, state) = (known.Order, known.State);
        }
        else
        {
            effects.Save();
            effects.HintAgent();
        }

        _all[state.Task] = (order, state, now.At + settings.NodeLease);
        return state;
    }

    public void Hear(AgentBeat beat, Moment now, Effects effects)
    {
        if (_all.Count == 0) return;
        foreach (var (task, known) in _all.ToList())
        {
            // An attempt holds its files itself.
            if (known.Until <= now.At
                || beat.Attempts.Any(held => held.Attempt.Task == task && held.Phase == TaskPhase.Running))
            {
                _all.Remove(task);
                effects.Save();
            }
            else if (beat.Prefetches.OrEmpty().FirstOrDefault(one => one.Number == known.Order.Number) is { } state)
            {
                _all[task] = known with { State = state };
                if (state.Phase == known.State.Phase) continue;
                effects.Send(Address.Of(node.Region), new PrefetchEnded(state), SendMode.Once);
            }
        }
    }
}
