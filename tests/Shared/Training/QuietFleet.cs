using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Training;

/// <summary>Runs the product's machines for days. Messages and writes take no time and are never lost.</summary>
internal abstract class QuietFleet
{
    public static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Dictionary<Address, Machine> _machines = [];
    private readonly Dictionary<(RegionId Region, string Key), StoredRecord> _rows = [];

    public EventQueue Queue { get; } = new();

    /// <summary>What wakes the agent of each node.</summary>
    public Dictionary<Address, Action> Hints { get; } = [];

    public Moment Now => new(Start.AddTicks(Queue.Now), (ulong)Queue.Steps);

    public Row? RowOf(Address address) =>
        Read(address, _machines.GetValueOrDefault(address)?.Shell.Machine.RowKey)?.Value.Row;

    public void At(DateTimeOffset time, Action act) => Queue.At((time - Start).Ticks, act);

    public void Ask(Address to, Message message, Action<Reply> answered)
    {
        var machine = _machines.GetValueOrDefault(to) ?? Activate(to, SettingsOf(to));
        machine.Shell.Receive(message, out var call);
        machine.Calls.Add(call, answered);
        Wake(machine, Now.At);
    }

    /// <summary>Starts a machine from its rows, in place of the one that runs.</summary>
    public void Restart(Address address, RegionSettings? settings = null) =>
        Activate(address, settings ?? SettingsOf(address));

    /// <summary>The machines that run in a region.</summary>
    public List<Address> MachinesIn(RegionId region) => [.. _machines.Keys.Where(one => one.Region == region)];

    protected abstract RegionSettings SettingsOf(Address address);

    protected virtual void Send(Address from, Address to, Message message, Action<Reply> answered) =>
        Ask(to, message, answered);

    private StoredRecord? Read(Address of, string? key) =>
        key is null ? null : _rows.GetValueOrDefault((of.Region, key));

    private Machine Activate(Address address, RegionSettings settings)
    {
        var (before, made) = (_machines.GetValueOrDefault(address), MachineTable.Create(address, settings));
        var machine = _machines[address] = new Machine(address, new MachineShell(made, settings));
        foreach (var answered in before?.Calls.Values.ToList() ?? []) answered(new Unanswered("It has restarted."));
        var own = Read(address, made.RowKey);
        var scanned =
            from scan in made.Scans(own?.Value.Row)
            from stored in _rows.Where(one => one.Key.Region == address.Region).Select(one => one.Value)
                .OrderBy(one => one.Key, StringComparer.Ordinal)
            where stored.Key.StartsWith(scan.Prefix, StringComparison.Ordinal)
                && (!scan.LiveOnly || stored.Value.Row.Index.Live)
            select stored.Value.Row;
        machine.Shell.Start(own, Read(address, made.SideKey(own?.Value.Row)), [.. scanned], Now);
        Wake(machine, Now.At);
        return machine;
    }

    private void Wake(Machine machine, DateTimeOffset? time)
    {
        if (time is not { } at || machine.WakeAt <= at) return;
        machine.WakeAt = at;
        At(at < Now.At ? Now.At : at, () =>
        {
            if (machine.WakeAt != at || _machines[machine.Address] != machine) return;
            machine.WakeAt = null;
            while (machine.Shell.HasWork(Now.At)) Run(machine);
            Wake(machine, machine.Shell.NextWake);
        });
    }

    private void Run(Machine machine)
    {
        var write = machine.Shell.Begin(Now);
        if (write is not null) Store(machine, write);
        var release = machine.Shell.Commit(write?.ExpectedETag + 1, Now);
        foreach (var (call, reply) in release.Replies)
        {
            if (machine.Calls.Remove(call, out var answered)) answered(reply);
        }

        foreach (var send in release.Sends)
        {
            Send(machine.Address, send.To, send.Body, reply =>
            {
                machine.Shell.Answered(send.Number, reply);
                Wake(machine, Now.At);
            });
        }

        if (release.HintAgent) Hints.GetValueOrDefault(machine.Address)?.Invoke();
    }

    private void Store(Machine machine, PendingWrite write)
    {
        var address = machine.Address;
        _rows[(address.Region, write.Key)] = new(write.Key, write.ExpectedETag + 1, write.Value);
        foreach (var (key, _, value) in write.Carried)
        {
            if (value is null) _rows.Remove((address.Region, key));
            else _rows[(address.Region, key)] = new(key, (Read(address, key)?.ETag ?? 0) + 1, value);
        }

        if (write.Carried.IsEmpty) return;
        machine.Shell.Carried([.. write.Carried.Select(row => Read(address, row.Key)?.ETag ?? 0)]);
    }

    private sealed class Machine(Address address, MachineShell shell)
    {
        public Address Address => address;

        public MachineShell Shell => shell;

        public Dictionary<CallId, Action<Reply>> Calls { get; } = [];

        public DateTimeOffset? WakeAt { get; set; }
    }
}
