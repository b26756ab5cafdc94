using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;

namespace Lepton.Worlds.Playing;

/// <summary>Plays a world in the simulator: its commands, then an idle fleet, then the end of all work.</summary>
internal sealed class WorldRun
{
    private const double QuietSeconds = 300;

    /// <summary>A pool with default times waits 15 minutes for a machine that never joins.</summary>
    private const double LongestIdleSeconds = 1_500;

    private readonly World _world;
    private readonly SimulatedFleet _fleet;
    private readonly CommandRunner _runner = new();
    private readonly List<(WorldCommand, string?)> _replies = [];
    private readonly List<Task> _sent = [];

    private WorldRun(World world, SimulatedFleet fleet) => (_world, _fleet) = (world, fleet);

    /// <exception cref="InvalidDataException">A region file has errors.</exception>
    public static Outcome Play(World world, Sabotage? sabotage = null, int traceLines = 0)
    {
        var (context, fleet) = (SynchronizationContext.Current, new SimulatedFleet(world, sabotage, traceLines));
        SynchronizationContext.SetSynchronizationContext(new QueueContext(fleet));
        try
        {
            return new WorldRun(world, fleet).Play();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    private Outcome Play()
    {
        var simulation = _fleet.Simulation;
        try
        {
            _fleet.Start();
            var fullDisks = new FullDisks(simulation);
            if (_world.Faults && _world.Seed % 7 == 6) fullDisks.Start();
            SendCommands();
            simulation.Faults.Calm();
            fullDisks.Calm();
            if (!_fleet.RunUntil(() => _fleet.Settings.Disagreement is null, QuietSeconds))
            {
                _fleet.Report(new(FindingKind.RuleBroken, "all regions agree", $"{_fleet.Settings.Disagreement}"));
            }

            var stuck = CheckIdleFleet();

            // After faults, a command may take effect long after it was sent.
            if (stuck is not null && UndoCommands().Any()) stuck = CheckIdleFleet();
            if (stuck is not null) _fleet.Report(stuck);
            Repeat(() => UndoCommands().Concat(CancelAll()), "the cancellation of all jobs");
            AwaitEnd();
        }
        catch (Exception error)
        {
            _fleet.Report(Finding.Of(error));
        }

        var finding = _fleet.Finding is { } one ? one with { Commands = [.. _runner.NamedIn(one.Message)] } : null;
        return new(finding, _replies, simulation.ProcessesStarted, simulation.Trace.Hash);
    }

    private void SendCommands()
    {
        foreach (var command in _world.Commands)
        {
            var at = TimeSpan.FromSeconds(command.At).Ticks;
            _fleet.Simulation.Queue.After(at, () => _sent.Add(_fleet.Begin(() => Send(command))));
        }

        _fleet.RunUntil(() => false, _world.Commands.Select(command => command.At).DefaultIfEmpty().Max() + 5);
        if (_world.Faults || _fleet.RunUntil(() => _sent.TrueForAll(call => call.IsCompleted), QuietSeconds)) return;
        var open = _world.Commands.Except(_replies.Select(reply => reply.Item1)).FirstOrDefault();
        _fleet.Report(new(FindingKind.RuleBroken, $"{open?.Call} returns", $"Command {open?.Id} has no answer."));
    }

    private async Task Send(WorldCommand command)
    {
        try
        {
            var lepton = _fleet.As(command.In, command.Team, command.User);
            await _runner.Run(SimulatedData.WithPrograms(command, _world.Seed), lepton);
            _replies.Add((command, null));
        }
        catch (LeptonException refused) when (refused.Code != ProblemCodes.Internal)
        {
            _replies.Add((command, $"{refused.Code}: {refused.Message}"));
        }
    }

    private Finding? CheckIdleFleet()
    {
        Repeat(UndoCommands, "the end of services, schedules, holds, drains and evacuations");
        return _fleet.Finding is null ? new IdleRule(_fleet).Check() : null;
    }

    /// <summary>Repeats a round of calls until it has nothing to do.</summary>
    private void Repeat(Func<IEnumerable<Func<Task>>> round, string what)
    {
        string? refusal = null;
        async Task Try(Func<Task> call)
        {
            try
            {
                await call();
            }
            catch (LeptonException refused) when (refused.Code != ProblemCodes.Internal)
            {
                refusal = refused.Message;
            }
        }

        for (var end = _fleet.Seconds + QuietSeconds; _fleet.Finding is null && round().ToList() is [_, ..] calls;)
        {
            if (_fleet.Seconds > end) _fleet.Report(new(FindingKind.RuleBroken, what, $"{what} fails: {refusal}"));
            var all = _fleet.Begin(() => Task.WhenAll(calls.Select(Try)));
            _fleet.RunUntil(() => all.IsCompleted, QuietSeconds);
            _fleet.RunUntil(() => false, 2);
        }
    }

    /// <summary>An idle fleet has no services, schedules or holds, and all its nodes and regions take work.</summary>
    private IEnumerable<Func<Task>> UndoCommands()
    {
        foreach (var job in _fleet.LiveJobs.Where(job => job is { Spec.Hold: not null, CancelAsked: false }))
        {
            yield return () => _fleet.As(job.Job.Owner.Value).ReleaseJobAsync($"{job.Job}");
        }

        // Two changes of the settings at once would conflict.
        var held = _fleet.Simulation.Silos.SelectMany(silo => silo.File.Queues.OrEmpty()).Where(queue => queue.IsHeld);
        foreach (var queue in held.Take(1))
        {
            yield return () => _fleet.As(_world.Regions.Keys.First()).SetQueueStateAsync(queue.Name, QueueAction.Open);
        }

        foreach (var silo in _fleet.Simulation.Silos)
        {
            if (!silo.Up) yield return () => Task.CompletedTask;
            foreach (var row in silo.Disk.All().Select(record => record.Value.Row))
            {
                Func<ILepton, Task>? undo = row switch
                {
                    NodeRow node when (node.Hold != NodeHold.None || node.ScheduledDrain is not null)
                        && _fleet.Simulation.OwnHosts.Any(host => host.Node == node.Node) =>
                        lepton => lepton.HoldNodeAsync($"{node.Node}", NodeAction.Resume),
                    ServiceRow { Definition: { IsRemoved: false, Service: var service } } =>
                        lepton => lepton.RemoveServiceAsync(service.Name, service.Team.Value),
                    ScheduleRow { Index.Live: true, Spec: var spec } schedule when IsCurrent(schedule) =>
                        lepton => lepton.RemoveScheduleAsync(spec.Name, spec.Tenant.Value),
                    _ => null,
                };
                if (undo is not null) yield return () => undo(_fleet.As(silo.Name));
            }

            var isEvacuated = _fleet.Simulation.Holders.Of(silo.Region) is { IsEvacuated: true }
                || silo.Disk.Read(RegionRow.KeyOf(silo.Region))?.Value.Row is RegionRow { IsEvacuated: true };
            if (isEvacuated) yield return () => _fleet.As(silo.Name).ResumeRegionAsync(silo.Name);
        }
    }

    /// <summary>A region may keep an outdated copy of a schedule that has a buddy.</summary>
    private bool IsCurrent(ScheduleRow schedule) =>
        _fleet.Simulation.Read(schedule.Id.Owner, ScheduleRow.KeyOf(schedule.Id))?.Value.Row.Index.Live == true;

    private IEnumerable<Func<Task>> CancelAll() => _fleet.LiveJobs.Where(job => !job.CancelAsked).Select(
        job => new Func<Task>(() => _fleet.As(job.Job.Owner.Value).CancelJobAsync($"{job.Job}", new(Force: true))));

    /// <summary>A pool may be told to keep idle machines for days.</summary>
    private bool IsKeptLong(NodeId node) =>
        _fleet.Simulation.SiloOf(node.Region).Files.SelectMany(file => file.Pools.OrEmpty()).Any(pool =>
            node.Name.StartsWith($"{pool.Name}-", StringComparison.Ordinal)
            && pool.IdleFor.TotalSeconds > QuietSeconds);

    private void AwaitEnd()
    {
        var (simulation, ending) = (_fleet.Simulation, new Ending(_fleet.Simulation));
        if (!_fleet.RunUntil(() => !_fleet.LiveJobs.Any() && ending.IsReached(), QuietSeconds))
        {
            var live = _fleet.LiveJobs.Select(job => ($"{job.Job}", $"{job.Job} has not ended"));
            var (entity, text) = ending.Stuck().Concat(live).FirstOrDefault();
            if (_fleet.Finding is null) simulation.Violate(Rules.EverythingEnds, $"After its cancel, {text}", entity);
            return;
        }

        var machines = simulation.Cloud!.Running.Where(node => !IsKeptLong(node));
        if (!_fleet.RunUntil(() => !machines.Any(), LongestIdleSeconds) && _fleet.Finding is null)
        {
            var left = machines.First();
            simulation.Violate(Rules.NoMachineLeaks, $"Long after all work, {left} runs.", left.Name);
            return;
        }

        // The ledgers are complete after a few of their periods, which take long. Every fourth world waits for them.
        if (_world.Seed % 4 != 0) return;
        _fleet.RunUntil(() => false, 3 * simulation.Silos[0].File.ChargeEvery!.Value.TotalSeconds);
        simulation.End();
    }
}
