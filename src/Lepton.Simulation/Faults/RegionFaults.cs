using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Traces;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Faults;

/// <summary>Loses, cuts off, empties and evacuates the regions that keep buddy jobs.</summary>
/// <remarks>A store is lost only while its jobs are in a second region. The manual promises no more.</remarks>
internal sealed class RegionFaults(VirtualWorld world)
{
    private SeedStream _chance = SeedStream.For(world.Seed, "region faults");
    private bool _isQuiet;

    /// <summary>The silo that is lost for good; null: none is.</summary>
    public Silo? Lost { get; private set; }

    /// <summary>The share of long attempts. The quiet phase has none, so that its bound holds.</summary>
    public double LongAttempts => _isQuiet ? 0 : world.Rates.LongAttempts;

    /// <summary>The loss of any one store would lose no buddy job.</summary>
    public bool AllAreProtected => world.Buddies?.Buddies.Keys.All(world.Holders.IsProtected) != false;

    public void Start()
    {
        if (world.Buddies is not { } plan) return;
        Repeat(world.Rates.CutOffEvery, CutOff);
        Repeat(world.Rates.MirrorEmptiedEvery, EmptyMirror);
        Repeat(world.Rates.EvacuationEvery, () => Evacuate(AnyHome(), _chance.Chance(0.6)));
        if (plan.Doomed is { } doomed) world.Queue.After(Ticks(5, 30), () => Lose(world.SiloOf(doomed)));
    }

    public void Calm() => _isQuiet = true;

    /// <summary>Whoever was evacuated is taken into service again.</summary>
    public void EndEvacuations()
    {
        foreach (var home in world.Buddies!.Buddies.Keys)
        {
            if (world.Holders.Of(home) is { IsEvacuated: true }) Evacuate(home, isOn: false);
        }
    }

    /// <summary>The lost region gets a new, empty store.</summary>
    public void Rebuild()
    {
        if (Lost is not { } silo) return;
        (Lost, silo.IsKept) = (null, true);
        StoreFaults.GoBack(world, silo, null);
    }

    private void Lose(Silo silo)
    {
        if (_isQuiet) return;
        if (!AllAreProtected)
        {
            world.Queue.After(Ticks(0.2, 1), () => Lose(silo));
            return;
        }

        world.Count(FaultKind.RegionLost);
        world.Trace.Add(TraceKind.Note, silo.Name, null, "is lost for good");
        (Lost, silo.IsKept) = (silo, false);
        silo.Crash();
    }

    private void CutOff()
    {
        var home = AnyHome();
        var holding = world.Holders.Of(home);
        var silo = world.SiloOf((_chance.Chance(0.7) ? holding?.Holder : holding?.Buddy) ?? home);
        var others = world.AllSilos.Remove(silo);
        world.Count(FaultKind.RegionCutOff);
        world.Trace.Add(TraceKind.Cut, silo.Name, "all regions", "both ways");
        foreach (var other in others)
        {
            world.Network.Cut(silo, other);
            world.Network.Cut(other, silo);
        }

        world.Queue.After(Ticks(2, 45), () =>
        {
            world.Trace.Add(TraceKind.Healed, silo.Name, "all regions");
            foreach (var other in others)
            {
                world.Network.Heal(silo, other);
                world.Network.Heal(other, silo);
            }
        });
    }

    private void EmptyMirror()
    {
        var home = AnyHome();
        if (Lost is not null || !world.Holders.IsProtected(home)) return;
        var silo = world.SiloOf(world.Holders.Of(home)!.Buddy!.Value);
        if (silo.Region == home) return;
        world.Count(FaultKind.MirrorEmptied);
        world.Trace.Add(TraceKind.Note, silo.Name, null, $"loses its copy of {home}");
        silo.Crash();
        var keys = silo.Disk.Scan(BuddyJobs.PrefixAt(silo.Region, home)).Select(record => record.Key);
        foreach (var key in keys.Append(MirrorRow.KeyOf(home)).ToList()) silo.Disk.Forget(key, null);
        world.Faults.RestartLater(silo);
    }

    private void Evacuate(RegionId home, bool isOn)
    {
        if (isOn) world.Count(FaultKind.RegionEvacuated);
        var through = world.Holders.Of(home)?.Holder ?? home;
        world.Client.Ask(through, new Evacuate(isOn), BuddyRoutes.Mirror(home, home), _ => { });
    }

    private RegionId AnyHome() => world.Buddies!.Buddies.Keys.ElementAt(_chance.Next(world.Buddies.Buddies.Count));

    private long Ticks(double least, double most) =>
        TimeSpan.FromSeconds(least + (_chance.NextDouble() * (most - least))).Ticks;

    private void Repeat(TimeSpan? every, Action fault)
    {
        if (every is not { } mean) return;
        world.Queue.After((long)(-Math.Log(1 - _chance.NextDouble()) * mean.Ticks), () =>
        {
            if (_isQuiet) return;
            fault();
            Repeat(every, fault);
        });
    }
}
