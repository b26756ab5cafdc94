using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Faults;

/// <summary>Stops silos in order, or without a word, for longer than their leases last.</summary>
internal sealed class OutageFaults(VirtualWorld world)
{
    private const double LongestSeconds = 35;

    private static readonly TimeSpan s_goneWithin = TimeSpan.FromSeconds(2);

    private readonly List<Silo> _away = [];
    private SeedStream _chance = SeedStream.For(world.Seed, "outages");

    public void Start()
    {
        if (world.Rates.OutageEvery is not { } mean) return;
        world.Queue.After((long)(-Math.Log(1 - _chance.NextDouble()) * mean.Ticks), () =>
        {
            if (world.Rates.OutageEvery is null) return;
            Begin(world.Silos[_chance.Next(world.Silos.Length)]);
            Start();
        });
    }

    public void Calm()
    {
        foreach (var silo in _away.ToList()) End(silo);
    }

    private void Begin(Silo silo)
    {
        if (!silo.Up || silo.PausedUntil > world.Queue.Now) return;

        // A store that goes back forgets its promises, which the manual names as a limit.
        if ((world.Rates.StoreGoesBack && world.Buddies?.Doomed is null) || _chance.Chance(0.3))
        {
            world.Count(FaultKind.OutageUnannounced);
            Stop(silo);
            return;
        }

        world.Count(FaultKind.OutageAnnounced);
        var life = silo.Life;
        silo.Receive(Address.Of(silo.Region), new AnnounceOutage(silo.Settings.OutageLease, s_goneWithin), _ =>
        {
            if (silo.Life == life) world.After(silo, Ticks(s_goneWithin.TotalSeconds), () => Stop(silo));
        });
    }

    private void Stop(Silo silo)
    {
        if (world.Rates.OutageEvery is null) return;
        silo.Crash();
        _away.Add(silo);
        world.Queue.After(Ticks(LongestSeconds), () => End(silo));
    }

    private void End(Silo silo)
    {
        if (_away.Remove(silo) && !silo.Up) world.Faults.RestartLater(silo);
    }

    private long Ticks(double mostSeconds) => TimeSpan.FromSeconds(_chance.NextDouble() * mostSeconds).Ticks;
}
