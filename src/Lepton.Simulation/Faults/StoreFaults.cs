using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Faults;

/// <summary>
/// At the beginning of the quiet the store of one region goes back: to a copy made some time before, or to nothing.
/// What others
/// hold for it, and it for them, must end all the same, and nothing may run twice at the same time.
/// </summary>
/// <remarks>Its record is left as a restore leaves it, or as a region that was told to begin anew has it.</remarks>
internal sealed class StoreFaults(VirtualWorld world)
{
    private SeedStream _chance = SeedStream.For(world.Seed, "stores");
    private Silo? _silo;
    private DiskCopy? _copy;

    public void Start()
    {
        if (!world.Rates.StoreGoesBack || world.Buddies?.Doomed is not null) return;
        _silo = world.Silos[_chance.Next(world.Silos.Length)];
        if (_chance.Chance(0.3)) return;
        world.Queue.After(
            (long)((1 + (_chance.NextDouble() * 15)) * TimeSpan.TicksPerSecond), () => _copy = _silo.Disk.Copy());
    }

    public void Calm()
    {
        // Two at a time are beyond what seats can bear: a store that forgets, and voters that change meanwhile.
        if (_silo is null || (world.Witness is not null && !world.Operator.IsSettled)) return;
        if (world.Faults.Regions.AllAreProtected) GoBack(world, _silo, _copy);
    }

    /// <param name="copy">Null: the store is empty.</param>
    public static void GoBack(VirtualWorld world, Silo silo, DiskCopy? copy)
    {
        world.Count(copy is null ? FaultKind.StoreEmptied : FaultKind.StoreRestored);
        var region = silo.Region;
        var newest = (silo.Disk.Read(RegionRow.KeyOf(region))?.Value.Row as RegionRow)?.Epoch ?? Epoch.None;
        silo.Crash();
        silo.Disk.GoBack(copy);
        var stored = silo.Disk.Read(RegionRow.KeyOf(region))?.Value.Row as RegionRow
            ?? new RegionRow { Region = region, Epoch = newest, };
        var behind = stored.Behind(Epoch.None);
        silo.Disk.Put(behind);
        if (silo.Disk.Read(SeatRow.KeyOf(region))?.Value.Row is SeatRow seat)
        {
            silo.Disk.Put(seat with { IsConfirmed = false });
        }

        foreach (var node in silo.Disk.Scan("node/").Select(record => (NodeRow)record.Value.Row).ToList())
        {
            silo.Disk.Put(node.Behind(behind.Epoch));
        }

        world.Emit(new StoreWentBack(region));
        world.Client.StoreWentBack(region);
        world.Faults.RestartLater(silo);
    }
}
