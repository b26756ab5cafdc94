using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Agents;

/// <summary>Keeps the agent's prefetches equal to those that its node wants.</summary>
internal sealed class AgentPrefetches
{
    /// <summary>The array stays the same until something changes, so heartbeats leave it out.</summary>
    public ImmutableArray<PrefetchState> States { get; private set; } = [];

    public void Follow(ImmutableArray<Prefetch> wanted, AgentEffects fx)
    {
        if (wanted.IsEmpty && States.IsEmpty) return;
        foreach (var state in States.ExceptBy(wanted.Select(order => order.Number), state => state.Number))
        {
            States = States.Remove(state);
            fx.Add(new EndPrefetch(state.Task));
        }

        foreach (var order in wanted.ExceptBy(States.Select(state => state.Number), order => order.Number))
        {
            States = States.Add(new(order.Restore.Task, order.Number, PrefetchPhase.Downloading));
            fx.Add(new StartPrefetch(order));
        }
    }

    /// <summary>Returns true if the prefetch has ended with this report.</summary>
    public bool Take(PrefetchState state)
    {
        var known = States.FirstOrDefault(one => one.Number == state.Number);
        if (known is not { Phase: PrefetchPhase.Downloading }) return false;
        States = States.Replace(known, state);
        return state.Phase != PrefetchPhase.Downloading;
    }
}
