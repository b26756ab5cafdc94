using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Traces;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Faults;

/// <summary>Fills the disk of one region at a time, to some degree, and frees it again.</summary>
internal sealed class FullDisks(VirtualWorld world)
{
    private static readonly DiskSpace s_empty = new(1000, 1000, 100, 50);

    private SeedStream _chance = SeedStream.For(world.Seed, "full disks");
    private (RegionId Region, DiskMeasured Reading)? _full;
    private bool _isQuiet;

    /// <summary>Readings are repeated, as a silo does, so they also reach a store that went back.</summary>
    public void Start() => world.Queue.After(TimeSpan.TicksPerSecond, () =>
    {
        if (_full is not null && (_isQuiet || _chance.Chance(0.1))) _full = null;
        else if (!_isQuiet && _chance.Chance(0.1)) Fill();
        foreach (var region in world.Silos.Select(silo => silo.Region))
        {
            var holds = world.Read(region, RegionRow.KeyOf(region))?.Value.Row is RegionRow { DiskHold: not null };
            var reading = _full?.Region == region ? _full.Value.Reading : holds ? new(s_empty, []) : null;
            if (reading is not null) world.Client.Ask(region, reading, Address.Of(region), _ => { });
        }

        Start();
    });

    public void Calm() => _isQuiet = true;

    private void Fill()
    {
        var silo = world.Silos[_chance.Next(world.Silos.Length)];
        var teams = silo.Disk.Scan("job/").Select(record => record.Value.Row).OfType<JobRow>()
            .CountBy(job => job.Spec.Tenant).Select(team => (team.Key, (long)team.Value));
        _full = (silo.Region, new(s_empty with { FreeBytes = _chance.Next(100) }, [.. teams]));
        world.Count(FaultKind.DiskFull);
        world.Trace.Add(TraceKind.Note, silo.Name, null, "has a full disk");
    }
}
