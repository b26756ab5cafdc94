using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Traces;

namespace Lepton.Simulation.World;

/// <summary>
/// The process of one attempt under its shim, as both live on the machine: it outlives the agent, and the shim applies
/// its policy when nobody has renewed its deadline. What it did stays on the machine's disk.
/// </summary>
internal sealed class VirtualShim
{
    /// <summary>Run times in seconds, even on a logarithmic scale: most tasks are shorter than a lease, some outlive several.</summary>
    private const double Shortest = 0.05;

    private const double Usual = 5;
    private const double Longest = 30;

    private static readonly ImmutableArray<CheckpointRead> s_verdicts = [.. Enum.GetValues<CheckpointRead>()];

    private readonly VirtualWorld _world;
    private readonly Host _host;
    private readonly bool _ignoresSigterm;
    private readonly bool _hangs;
    private long _timer;
    private readonly int _exit;
    private long _finishAt;
    private long _pausedAt;
    private bool _isAskedOnResume;

    public VirtualShim(
        VirtualWorld world, Host host, AttemptId attempt, Epoch nodeEpoch, RunSpec run, ImmutableArray<DeviceGrant> devices, DateTimeOffset startedAt, DateTimeOffset deadline)
    {
        (_world, _host, Attempt, NodeEpoch, Run, Devices, StartedAt, Deadline) = (world, host, attempt, nodeEpoch, run, devices, startedAt, deadline);
        Policy = run.Disconnect;
        var chance = SeedStream.For(world.Seed, $"process {attempt}");
        var seconds = Shortest * Math.Pow((chance.Chance(0.15) ? Longest : Usual) / Shortest, chance.NextDouble());
        // Where silos have outages, some tasks have to outlast one.
        if (world.Rates.OutageEvery is not null && seconds > 1) seconds = Math.Min(seconds * 6, Longest);
        var isLong = attempt.Task.IsBuddy() && chance.Chance(world.Faults.Regions.LongAttempts);
        if (isLong) seconds = Longest * (1 + chance.NextDouble());
        var exit = chance.Chance(0.85) ? 0 : 1 + chance.Next(100);
        if (world.Durations is { } given) (seconds, exit) = (given.Task.TotalSeconds, 0);
        if (run is { Template.Compares: true, IsSetupOnly: false })
        {
            exit = exit == 0 ? Compare(run.Upstream.OrEmpty()) : exit + 1;
        }

        FailsFetch = Pipelines.HasChanged(run.Template);
        FailsSetup = run.Template.Setup is { Key: var key } && !host.Has(key) && Pipelines.Fails(key, host.Node);
        exit = FailsSetup || FailsFetch ? 1 : run is { IsSetupOnly: true, Template.CopyTarget: null } ? 0 : exit;
        if (run.IsSetupOnly && !devices.IsDefaultOrEmpty)
        {
            world.Violate(Rules.HardRules, $"{attempt} holds devices while it only builds.", $"{attempt.Task}");
        }

        if (run.Template.EarlyStopping is not null && !FailsSetup) Report([], chance);
        _ignoresSigterm = chance.Chance(world.Rates.IgnoresSigterm);
        world.Trace.Add(TraceKind.ProcessStarted, host.Name, null, attempt);
        world.Emit(new ProcessStarted(host.Node, attempt, run.Template.Demand.Capacity, nodeEpoch, devices)
        {
            Abilities = host.AllAbilities,
            IsSetupOnly = run.IsSetupOnly,
            RestoredFrom = run.RestoreFrom,
            RunsUnleased = Policy.Then == DisconnectAction.Run,
        });
        _exit = exit;
        if (run is { Template.Map: not null, IsSetupOnly: false } && !FailsSetup && !FailsFetch)
        {
            Worker = new VirtualMapWorker(world, host, this);
            Worker.Start();
            Watch();
            return;
        }

        if (run.Template.Replica is null) FinishAt(world.Queue.Now + (long)(seconds * TimeSpan.TicksPerSecond));
        else Serve(chance);
        Watch();
        var next = StepOf(run.RestoreFrom) + 1;
        var large = VirtualUploads.IntervalOf(world, run);
        if (large is not null) Uploads = new(world, host, this);
        if ((large ?? run.Template.CheckpointEvery) is { } every)
        {
            _world.Queue.After(every.Ticks, () => Save(every, next));
        }

        var reports = world.ReportsProgress && run.Template.Replica is null;
        if (reports && !run.IsSetupOnly) new VirtualTraining(world, host, this).Start(seconds);
        if (run is not { Template.Progress: not null, IsSetupOnly: false }) return;
        var (timeout, startWithin) = run.Template.Progress;
        _hangs = chance.Chance(0.2) && timeout?.TotalSeconds <= Longest && startWithin.TotalSeconds <= Longest;
        new VirtualWatchdog(world, host, this).Start();
    }

    /// <summary>A simulated checkpoint has its step at the end of its reference.</summary>
    public static int StepOf(string? reference) =>
        int.TryParse(reference?[(reference.LastIndexOf(':') + 1)..], out var step) ? step : 0;

    /// <summary>It builds its environment first, and cannot.</summary>
    public bool FailsSetup { get; }

    /// <summary>One of its inputs has changed since the submit.</summary>
    public bool FailsFetch { get; }

    /// <summary>Null unless it answers the items of a map.</summary>
    public VirtualMapWorker? Worker { get; }

    /// <summary>Null unless its checkpoints are large.</summary>
    public VirtualUploads? Uploads { get; }

    public AttemptId Attempt { get; }

    public Epoch NodeEpoch { get; }

    public RunSpec Run { get; }

    public ImmutableArray<DeviceGrant> Devices { get; }

    public DateTimeOffset StartedAt { get; }

    /// <summary>On the clock of the machine: the shim ends the process then.</summary>
    public DateTimeOffset Deadline { get; private set; }

    public DisconnectPolicy Policy { get; }

    /// <summary>On the clock of the machine; null: it is not paused.</summary>
    public DateTimeOffset? PausedSince { get; private set; }

    /// <summary>The length of its past pauses, as an agent has written it down.</summary>
    public TimeSpan Paused { get; private set; }

    /// <summary>How many pauses have begun.</summary>
    public int Pauses { get; private set; }

    /// <summary>It is a replica that answers its probe.</summary>
    public bool IsReady { get; private set; }

    public bool IsHung { get; private set; }

    /// <summary>The agent's verdict on whether the program has read the checkpoint that it was given.</summary>
    public CheckpointRead Read => _world.ReportsReads && Run.RestoreFrom is not null
        ? s_verdicts[SeedStream.For(_world.Seed, $"read {Attempt}").Next(s_verdicts.Length)]
        : CheckpointRead.None;

    /// <summary>It failed because its node could not write.</summary>
    public bool MetFailedDisk { get; private set; }

    public bool Running => EndedAt is null;

    public DateTimeOffset? EndedAt { get; private set; }

    public int? ExitCode { get; private set; }

    public int? Signal { get; private set; }

    /// <summary>The machine lost power: there is no record of how it ended.</summary>
    public bool Vanished { get; private set; }

    public bool EndedByDeadline { get; private set; }

    public void Renew(DateTimeOffset deadline)
    {
        if (!Running || deadline == Deadline) return;
        Deadline = deadline;
        Watch();
    }

    public void Pause()
    {
        if (!Running) return;
        if (PausedSince is null)
        {
            (PausedSince, _pausedAt) = (_host.Clock.At(_world.Queue.Now), _world.Queue.Now);
            Pauses++;
            _world.Trace.Add(TraceKind.ProcessSignalled, _host.Name, "SIGSTOP", Attempt);
            _world.Emit(new ProcessPaused(_host.Node, Attempt));
        }

        _host.ProcessPaused(this);
    }

    public void Resume(TimeSpan paused)
    {
        if (!Running || PausedSince is null) return;
        (PausedSince, Paused) = (null, paused);
        _world.Count(FaultKind.ProcessResumed);
        _world.Trace.Add(TraceKind.ProcessSignalled, _host.Name, "SIGCONT", Attempt);
        _world.Emit(new ProcessResumed(_host.Node, Attempt));
        if (Worker is null) FinishAt(_finishAt + _world.Queue.Now - _pausedAt);
        if (_isAskedOnResume) Terminate();
    }

    /// <summary>SIGTERM: most end soon, some do not care.</summary>
    public void Terminate()
    {
        _isAskedOnResume = PausedSince is not null;
        if (!Running || _isAskedOnResume) return;
        _world.Trace.Add(TraceKind.ProcessSignalled, _host.Name, "SIGTERM", Attempt);
        if (_ignoresSigterm)
        {
            _world.Count(FaultKind.SigtermIgnored);
            return;
        }

        _world.Queue.After(20 * TimeSpan.TicksPerMillisecond, () => End(null, 15, "SIGTERM"));
    }

    /// <summary>The program cannot go on: its device is gone.</summary>
    public void Fail() => _world.Queue.After(5 * TimeSpan.TicksPerMillisecond, () => End(1, null, "its device is gone"));

    public void Kill() => End(null, 9, "SIGKILL");

    public void Vanish()
    {
        if (!Running) return;
        Vanished = true;
        End(null, null, "power lost");
    }

    /// <summary>Two results are equal when they begin alike: what follows is a little different on each machine.</summary>
    private int Compare(ImmutableArray<UpstreamOutput> results)
    {
        if (results is not [{ Artifacts: [var one] }, { Artifacts: [var other] }])
        {
            _world.Violate(Rules.OneCopy, $"{Attempt} compares two results and was given {results.Length}.", Attempt.Task.ToString());
            return Comparison.Different + 1;
        }

        return one.Sha256[0] == other.Sha256[0] ? 0 : Comparison.Different;
    }

    /// <summary>A replica has no end of its own, unless its revision is bad.</summary>
    private void Serve(SeedStream chance)
    {
        var command = Run.Template.Command[0];
        var loading = command == ServiceUsers.Hangs
            ? Run.Template.Replica!.ReadyWithin.TotalSeconds
            : _world.Durations?.Loading.TotalSeconds ?? chance.NextDouble();
        _world.Queue.After((long)((0.05 + loading) * TimeSpan.TicksPerSecond), () =>
        {
            if (command != ServiceUsers.Good) End(chance.Next(2), null, "it cannot serve");
            if (!Running || Run.IndexInGroup > 0) return;
            IsReady = true;
            _world.Emit(new ReplicaAnswers(Attempt));
            _host.Probe(this);
        });
    }

    private void Report(ImmutableArray<double> rungs, SeedStream chance) =>
        _world.Queue.After((TimeSpan.TicksPerSecond / 3) << rungs.Length, () =>
        {
            if (!Running) return;
            var more = rungs.Add(chance.NextDouble());
            _host.Reached(Attempt, more);
            Report(more, chance);
        });

    private void FinishAt(long at)
    {
        _finishAt = at;
        _world.Queue.At(at, () =>
        {
            if (_finishAt == at && PausedSince is null) Finish(_exit);
        });
    }

    /// <summary>The program exits by itself. On a sick node it fails instead.</summary>
    public void Finish(int exit)
    {
        if (!Running || IsHung) return;
        if (_hangs)
        {
            IsHung = true;
            _world.Count(FaultKind.ProcessHung);
            _world.Emit(new ProcessHung(Attempt));
            return;
        }

        MetFailedDisk = _host.Sickness == NodeConditionKind.Disk;
        var fails = MetFailedDisk || (_host.Sickness == NodeConditionKind.Failures && !Run.IsSetupOnly);
        End(fails ? Comparison.Different + 1 : exit, null, "finished");
    }

    private void Watch()
    {
        if (_world.Sabotage.ShimsIgnoreTheirDeadline) return;
        At(Deadline, () =>
        {
            if (Policy.Then == DisconnectAction.Pause) Pause();
            if (Policy.Then == DisconnectAction.Stop) Expire();
            else At(Deadline + Policy.For, Expire);
        });
    }

    /// <summary>Sets the one timer of the shim.</summary>
    private void At(DateTimeOffset time, Action act)
    {
        var at = Math.Max(_host.Clock.When(time), _world.Queue.Now);
        var timer = ++_timer;
        _world.Queue.At(at, () =>
        {
            if (Running && _timer == timer) act();
            else _world.Queue.Moot();
        });
    }

    private void Expire()
    {
        EndedByDeadline = true;
        End(null, 9, "its deadline has passed");
    }

    /// <summary>The program has written a whole checkpoint. The region has a small one at once.</summary>
    private void Save(TimeSpan every, int step)
    {
        if (!Running)
        {
            _world.Queue.Moot();
            return;
        }

        var reference = string.Create(
            System.Globalization.CultureInfo.InvariantCulture,
            $"{_host.Node.Region}/{Attempt.ToString().Replace('/', '-')}:{step}");
        var kept = new KeptCheckpoint(reference, _host.Clock.At(_world.Queue.Now), step, 1, 1 << 20);
        var files = _world.SiloOf(_host.Node.Region).Disk.Files;
        if (Uploads is null && Attempt.Task.IsBuddy()) files.Add(BuddyFiles.Set(reference).Sha256);
        if (PausedSince is null && !IsHung)
        {
            if (Uploads is null) _host.Saved(Attempt, kept);
            else Uploads.Add(kept, every);
        }

        _world.Queue.After(every.Ticks, () => Save(every, step + 1));
    }

    private void End(int? exit, int? signal, string why)
    {
        if (!Running) return;
        (EndedAt, ExitCode, Signal) = (_host.Clock.At(_world.Queue.Now), exit, signal);
        _world.Trace.Add(TraceKind.ProcessEnded, _host.Name, Attempt.ToString(), exit is { } code ? $"exit {code}" : why);
        _world.Emit(new ProcessEnded(_host.Node, Attempt, exit));
        if (exit == 0 && Run.Template.Setup is { } setup) _host.Built(setup.Key);
        if (exit == 0 && Run.Template.Image is { } image) _host.Built(TaskImages.KeyOf(image));
        if (exit == 0) _host.Fetched(Run);
        if (!Vanished) _host.ProcessEnded(this);
        if (exit != 0 && _world.MembersQuit && Run.Gang is { } gang && gang.Order % 2 == 0) HangUp(gang);
    }

    /// <summary>The workers of half of all gangs exit with 0 when they lose a peer, as those of MPI may.</summary>
    private void HangUp(GangRun gang)
    {
        var peers = _world.Hosts.SelectMany(host => host.Shims).Where(
            peer => peer.Attempt.Task.Job == Attempt.Task.Job && gang.IsSameStart(peer.Run.Gang));
        foreach (var peer in peers.Where(peer => peer.Run.Template is { Replica: null, Setup: null }))
        {
            _world.Queue.After(TimeSpan.TicksPerMillisecond, () =>
            {
                if (peer is { PausedSince: null, FailsFetch: false }) peer.Finish(0);
            });
        }
    }
}
