using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Model;
using Lepton.Scheduling.StateMachines;
using Orleans;
using Orleans.Concurrency;
using Orleans.Runtime;

namespace Lepton.Grains.Queries;

/// <summary>Reads the row from the store, and asks a grain only if it is active: this one is where they are.</summary>
[AtHome, Reentrant]
public sealed class InspectorGrain(GrainSetup setup) : Grain, IInspectorGrain
{
    public async Task<Inspection> Inspect(ActorKind kind, string key)
    {
        var (store, settings, directory) = (setup.Store, setup.Settings, setup.Host.Value.Directory!);

        // A machine that is made for its keys only: it decides nothing and is forgotten at once.
        var atHome = BuddyRoutes.AtHome(new Address(settings.Region, kind, key));
        var machine = MachineTable.Create(atHome, settings with { Region = atHome.Region });
        var at = atHome.Region == settings.Region ? machine.Self : BuddyRoutes.At(settings.Region, machine.Self);
        if (kind is ActorKind.Region or ActorKind.Seat or ActorKind.Coordinator or ActorKind.Access or ActorKind.Vault
            or ActorKind.Usage or ActorKind.Pool && at.Key != key)
        {
            throw new ArgumentException($"'{key}' is not this region. Did you mean '{at.Key}'?", nameof(key));
        }

        var prefix = BuddyJobs.PrefixAt(settings.Region, atHome.Region);
        var stored = await store.Read(prefix + machine.RowKey, CancellationToken.None);
        var grain = GrainFactory.GetMachine(at);
        var silo = await directory.SiloOf(grain.GetGrainId(), isNode: kind == ActorKind.Node);
        var memory = silo is not null ? await grain.AsReference<IOpenGrain>().Peek() : null;
        return new Inspection(at, stored?.ETag ?? 0, stored?.Value, silo?.ToString(), memory);
    }
}
