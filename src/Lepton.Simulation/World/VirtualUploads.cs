using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Scheduling.StateMachines.Tasks;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;

namespace Lepton.Simulation.World;

/// <summary>Uploads the large checkpoints of one attempt. That takes time, fails, or dies with the agent.</summary>
internal sealed class VirtualUploads(VirtualWorld world, Host host, VirtualShim shim)
{
    public const long SetBytes = 1L << 30;

    private SeedStream _chance = SeedStream.For(world.Seed, $"uploads {shim.Attempt}");
    private KeptCheckpoint? _unsent;
    private int? _busyInLife;
    private Action? _report;

    /// <summary>The newest set that the region has whole.</summary>
    public KeptCheckpoint? Last { get; private set; }

    /// <summary>Most jobs have large checkpoints, and some of those save so rarely that a stop waits for it.</summary>
    public static TimeSpan? IntervalOf(VirtualWorld world, RunSpec run)
    {
        if (!world.HasTransfers || run is not { Template.CheckpointEvery: { } every, IsSetupOnly: false }) return null;
        var chance = SeedStream.For(world.Seed, $"checkpoints {run.Task.Job}");
        return chance.Chance(0.25) ? null : chance.Chance(0.25) ? TimeSpan.FromSeconds(8) : every;
    }

    public void Add(KeptCheckpoint set, TimeSpan interval)
    {
        var profile = new CheckpointProfile(SetBytes) { ChangedBytes = _chance.Chance(0.5) ? SetBytes : 0 };
        _unsent = set with { SizeBytes = SetBytes, Profile = profile };
        world.Emit(new UploadNeeded(set.Reference));
        host.Tell((agent, fx) => agent.SaveCompleted(shim.Attempt, new(set.SavedAt, interval), fx));
        if (world.Sabotage.KeepsBeforeUpload) host.Saved(shim.Attempt, _unsent);
        Continue();
    }

    /// <summary>Frees the devices, and reports the end once the last set is uploaded or has failed.</summary>
    public void Finish(AttemptEnd end, Action report)
    {
        _report = report;
        if (_unsent is not null && !(shim.Run.Gang is not null && end.IsFailure() && shim.Signal is null))
        {
            host.Tell((agent, fx) => agent.Released(shim.Attempt, new(end.EndedAt, end.Cause), fx));
        }

        Continue();
    }

    private void Continue()
    {
        if (_busyInLife == host.Life || !host.Up) return;
        if (_unsent is not { } set)
        {
            _report?.Invoke();
            return;
        }

        _busyInLife = host.Life;
        var took = TimeSpan.FromSeconds(0.1 + (_chance.NextDouble() * (_chance.Chance(0.1) ? 8 : 1)));
        Show(new(SetBytes / 2, SetBytes) { Kind = TransferKind.CheckpointUpload });
        world.After(host, took.Ticks, () =>
        {
            var fails = _chance.Chance(0.15) || !world.SiloOf(host.Node.Region).Up;
            if (fails) world.Count(FaultKind.TransferFailed);
            else Store(set with { Profile = set.Profile! with { Upload = took } });
            if (_unsent == set && (!fails || _report is not null)) _unsent = null;
            _busyInLife = null;
            Show(null);
            Continue();
        });
    }

    private void Show(FetchProgress? progress) => host.Tell((agent, _) => agent.Fetches(shim.Attempt, progress));

    private void Store(KeptCheckpoint set)
    {
        Last = set;
        world.Emit(new UploadCompleted(set.Reference));
        var files = world.SiloOf(host.Node.Region).Disk.Files;
        if (shim.Attempt.Task.IsBuddy()) files.Add(BuddyFiles.Set(set.Reference).Sha256);
        if (_report is null) host.Saved(shim.Attempt, set);
    }
}
