using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Conservation.Tests.Drawing;

namespace Lepton.Conservation.Tests.Fleets;

/// <summary>Does a fault to a fleet, and ends it.</summary>
internal sealed class Faults(SmallFleet fleet)
{
    /// <summary>By degree. The longer ones outlast the lease of a node, and the last that of a guest.</summary>
    private static readonly int[] s_seconds = [1, 3, 9, 13], s_percentFree = [12, 7, 3, 0];

    private static readonly TimeSpan[] s_jumps =
        [TimeSpan.FromHours(2), TimeSpan.FromDays(-2), TimeSpan.FromDays(2), TimeSpan.FromDays(40)];

    /// <param name="meanwhile">Is called when the fault has begun.</param>
    public async Task Do(Fault fault, Action meanwhile)
    {
        var machines = fleet.Machines.Where(one => !one.IsRented || fault.Kind == FaultKind.MachineIsLost).ToList();
        var (silo, machine) = (fleet.Silos[fault.Victim % fleet.Silos.Count], machines[fault.Victim % machines.Count]);
        var isOfRegion = fault.Kind
            is FaultKind.SiloDiskFills or FaultKind.RegionStalls or FaultKind.SiloRestarts or FaultKind.ClockJumps;
        fleet.Note($"{fault.Kind} {fault.Degree}: {(isOfRegion ? silo.Region : machine.Id)}");

        // Some programs have just been told to exit. These times are part of the fault, and no result depends on them.
        await Task.Delay(fault.Victim * 10);
        var end = isOfRegion ? await Begin(fault, silo) : await Begin(fault, machine);
        meanwhile();
        await Task.Delay(TimeSpan.FromSeconds(s_seconds[fault.Degree]));
        await end();
        fleet.Note("the fault is over");
        await fleet.AllReady();
    }

    private async Task<Func<Task>> Begin(Fault fault, SmallSilo silo)
    {
        switch (fault.Kind)
        {
            case FaultKind.SiloDiskFills:
                silo.Disk.Fill(s_percentFree[fault.Degree]);
                return Then(() => fleet.Reset(silo.Disk));
            case FaultKind.RegionStalls:
                silo.Stall();
                return Then(silo.Continue);
            case FaultKind.SiloRestarts:
                await silo.Stop();
                return silo.Start;
            default:
                silo.Clock.Jump(s_jumps[fault.Degree]);
                return async () =>
                {
                    await silo.Sweep();
                    if (fault.Victim % 4 >= 2) silo.Clock.Jump(-s_jumps[fault.Degree]);

                    // A step back stretches the pause before a retry, so that time passes.
                    var waiting = await Patiently.Ask(() => silo.Lepton.ListTasksAsync(new() { States = ["pending"] }));
                    if (waiting.Items.Any(task => task.Attempt > 0)) silo.Clock.Jump(s_jumps[fault.Degree].Duration());
                };
        }
    }

    private async Task<Func<Task>> Begin(Fault fault, Machine machine)
    {
        switch (fault.Kind)
        {
            case FaultKind.NodeDiskFills:
                machine.Disk.Fill(s_percentFree[fault.Degree]);
                return Then(machine.Disk.Free);
            case FaultKind.MachineIsLost:
                await machine.Lose();
                return () => GiveUp(machine);
            case FaultKind.MachineReboots:
                await machine.PowerOff();
                return Then(machine.PowerOn);
            case FaultKind.MachineFreezes:
                machine.Order("freeze");
                return Then(() => machine.Order("thaw"));
            case FaultKind.AgentIsKilled:
                machine.Order("kill");
                return Then(() => machine.Order("start"));
            case FaultKind.NodeIsDrained:
                await Hold(machine, NodeAction.Drain);
                return () => Hold(machine, NodeAction.Resume);
            case FaultKind.NodeIsRemoved:
                await Hold(machine, NodeAction.Drain);
                return () => Remove(machine);
            default:
                var urgent = await Patiently.Ask(() => fleet.Lepton.SubmitAsync(Urgent(machine), new()));
                return () => Patiently.Until("the urgent job", async () =>
                    TaskStates.IsJobOver((await fleet.Lepton.GetJobAsync(urgent.Job)).State));
        }
    }

    private Task<NodeHeld> Hold(Machine machine, NodeAction action) =>
        Patiently.Ask(() => fleet.Lepton.HoldNodeAsync(machine.Id, action));

    /// <summary>The operator takes the machine away as soon as Lepton has agreed.</summary>
    private async Task Remove(Machine machine)
    {
        await Patiently.Until($"{machine.Id} to be empty", async () =>
            (await fleet.Lepton.ListNodesAsync(new())).Items.Any(node => node.Id == machine.Id && node.Attempts == 0));
        var silo = fleet.SiloOf(machine.Region);
        await Patiently.Until($"the removal of {machine.Id}", async () =>
        {
            if ((await Shell.Lepton(silo.Address, "node", "remove", machine.Id)).Exit == 0) return true;
            silo.Disk.Free();
            return false;
        });
        await machine.DisposeAsync();
        fleet.Reset(silo.Disk);
        await Replace(machine);
    }

    /// <summary>A pool sees that its machine will not return. Of any other, the operator says so.</summary>
    private async Task GiveUp(Machine machine)
    {
        if (machine.IsRented) return;
        await Patiently.Until($"{machine.Id} to be lost", async () =>
            (await fleet.Lepton.ListNodesAsync(new())).Items.Any(one => (one.Id, one.State) == (machine.Id, "Lost")));
        await Patiently.Ask(() => fleet.SiloOf(machine.Region).Lepton.ForceRemoveNodeAsync(machine.Id));
        await Replace(machine);
    }

    private Task Replace(Machine gone) => fleet.Machines.Any(one => !one.IsRented && one.Region == gone.Region)
        ? Task.CompletedTask
        : fleet.AddNode(gone.Region);

    private static string Urgent(Machine machine) => $$$"""
        {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "urgent", "priority": 100,
         "run": {"command": ["true"]}, "resources": {"cpus": {{{Machine.Cpus}}}},
         "placement": {"nodeSelector": {"site": "{{{machine.Region}}}"}} }
        """;

    private static Func<Task> Then(Action end) => () =>
    {
        end();
        return Task.CompletedTask;
    };
}
