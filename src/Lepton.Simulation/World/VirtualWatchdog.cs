using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Scheduling.Estimation;

namespace Lepton.Simulation.World;

/// <summary>Watches a simulated process for progress, as its agent does.</summary>
internal sealed class VirtualWatchdog(VirtualWorld world, Host host, VirtualShim shim)
{
    private static readonly ProgressPolicy s_policy = new(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(5));

    private ActivityMeter _meter = new(shim.Run.Template, shim.StartedAt);
    private int _agentLife = host.Life;
    private int _pauses;

    /// <summary>Gives some jobs a time-out on progress. Only their programs hang.</summary>
    public static JobSpec AddTo(JobSpec spec, ref SeedStream chance) => chance.Chance(0.6) ? spec : spec with
    {
        Groups = [.. spec.Groups.Select(one => one with { Template = one.Template with { Progress = s_policy } })],
    };

    public void Start() => world.Queue.After(TimeSpan.TicksPerSecond / 2, () =>
    {
        if (!shim.Running) return;
        var now = host.Clock.At(world.Queue.Now);
        if (_agentLife != host.Life) (_meter, _agentLife) = (new ActivityMeter(shim.Run.Template, now), host.Life);

        // An agent also knows of a pause that lies between two of its observations.
        if (shim.PausedSince is not null || shim.Pauses != _pauses) _meter.Interrupt(now);
        _pauses = shim.Pauses;
        var hasAdvanced = shim is { PausedSince: null, IsHung: false };
        if (_meter.Observe(now, hasAdvanced)) host.Observed(shim.Attempt, _meter.Activity);
        Start();
    });
}
