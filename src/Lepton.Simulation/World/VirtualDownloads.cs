using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Faults;

namespace Lepton.Simulation.World;

/// <summary>The prefetches of one agent. They take time, fail, or die with the agent.</summary>
internal sealed class VirtualDownloads(VirtualWorld world, Host host)
{
    private readonly Dictionary<TaskId, Prefetch> _wanted = [];
    private SeedStream _chance = SeedStream.For(world.Seed, $"downloads {host.Node}");

    public void Start(Prefetch order) =>
        Continue(_wanted[order.Restore.Task] = order, 0, 1 + _chance.Next(_chance.Chance(0.15) ? 24 : 4));

    public void End(TaskId task) => _wanted.Remove(task);

    private void Continue(Prefetch order, int done, int parts) => world.After(host, TimeSpan.TicksPerSecond / 2, () =>
    {
        if (_wanted.GetValueOrDefault(order.Restore.Task) != order) return;
        var from = CheckpointProfile.RegionOf(order.Restore.References.FirstOrDefault()) ?? host.Node.Region;
        var phase = _chance.Chance(world.SiloOf(from).Up ? 0.15 / parts : 0.7) ? PrefetchPhase.Failed
            : ++done < parts ? PrefetchPhase.Downloading
            : PrefetchPhase.Done;
        var part = VirtualUploads.SetBytes / parts;
        var state = new PrefetchState(order.Restore.Task, order.Number, phase)
        {
            Progress = new(part * done, part * parts)
            {
                Kind = TransferKind.CheckpointDownload, BytesPerSecond = 2 * part,
            },
            Failure = phase == PrefetchPhase.Failed ? "The connection broke." : null,
            Rate = phase == PrefetchPhase.Done && from != host.Node.Region ? new(from, 2 * part * 8e-6) : null,
        };
        if (phase == PrefetchPhase.Downloading) Continue(order, done, parts);
        else world.Count(phase == PrefetchPhase.Done ? FaultKind.CheckpointPrefetched : FaultKind.TransferFailed);
        host.Tell((agent, fx) => agent.Prefetched(state, fx));
    });
}
