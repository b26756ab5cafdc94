using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines;

namespace Lepton.Scheduling.Tests.StateMachines.Coordinators;

/// <summary>
/// Seats and coordinators of a few regions in virtual time, with messages that are late or lost, regions that die, and
/// stores that go back. Everything else that they ask is answered by the test.
/// </summary>
internal sealed class Senate
{
    private readonly SortedDictionary<RegionId, Place> _places = [];
    private readonly PriorityQueue<Action, (long At, long Number)> _queue = new();
    private SeedStream _chance;
    private long _now;
    private long _number;

    public Senate(ulong seed, params string[] regions)
    {
        _chance = SeedStream.For(seed, "senate");
        foreach (var region in regions) Start(new RegionId(region), regions);
    }

    public DateTimeOffset Now => MachineHarness.Start + TimeSpan.FromMilliseconds(_now);

    /// <summary>Messages that never arrive, of a thousand.</summary>
    public int Lost { get; set; }

    /// <summary>Regions that hear nobody but themselves.</summary>
    public HashSet<RegionId> CutOff { get; } = [];

    /// <summary>Whose coordinator has begun to lead in which term, as stored.</summary>
    public SortedDictionary<long, HashSet<RegionId>> Leaders { get; } = [];

    /// <summary>What regions answer.</summary>
    public Func<RegionId, Message, Reply> Regions { get; set; } = static (_, _) => new Busy(TimeSpan.FromSeconds(1));

    public Func<RegionSettings, RegionSettings> Configure { get; set; } = static settings => settings;

    public IEnumerable<RegionId> Alive => _places.Where(place => place.Value.IsAlive).Select(place => place.Key);

    /// <summary>Starts a region, or starts it anew with another fleet in its file.</summary>
    public void Start(RegionId region, params string[] fleet)
    {
        if (!_places.TryGetValue(region, out var place)) _places.Add(region, place = new Place());
        place.Settings = Configure(
            new RegionSettings { Region = region, Fleet = [.. fleet.Select(name => new RegionId(name))] });
        place.Activations.Clear();
        place.IsAlive = true;
        Wake(region, Address.Seat(region));
        Wake(region, Address.Coordinator(region));
    }

    public void Restart(RegionId region) => Start(region, [.. _places[region].Settings!.Fleet.Select(r => r.Value)]);

    public void Kill(RegionId region)
    {
        _places[region].IsAlive = false;
        _places[region].Activations.Clear();
    }

    /// <summary>The store is put back to what it was at some time, or to nothing.</summary>
    public void GoBack(RegionId region)
    {
        Kill(region);
        var place = _places[region];
        foreach (var history in place.Histories.Values)
        {
            var kept = _chance.Next(history.Count + 1);
            history.RemoveRange(kept, history.Count - kept);
        }

        Restart(region);
    }

    public int Next(int most) => _chance.Next(most);

    public void Run(double seconds)
    {
        var until = _now + (long)(seconds * 1000);
        while (_queue.TryPeek(out var step, out var key) && key.At <= until)
        {
            _queue.Dequeue();
            _now = key.At;
            step();
        }

        _now = until;
    }

    /// <summary>Asks a coordinator and waits for its answer.</summary>
    public Reply? Ask(RegionId region, Message message, double seconds = 20)
    {
        Reply? answer = null;
        Deliver(region, Address.Coordinator(region), message, reply => answer = reply);
        for (var waited = 0.0; answer is null && waited < seconds; waited += 0.1) Run(0.1);
        return answer;
    }

    public CoordinatorView View(RegionId region) => (CoordinatorView)Ask(region, new AskCoordinator())!;

    /// <summary>Runs until all that live agree on a leader.</summary>
    public RegionId Elect(double seconds = 60)
    {
        for (var waited = 0.0; waited < seconds; waited += 0.5)
        {
            Run(0.5);
            var leaders = Alive.Except(CutOff).Select(region => View(region).Leader).Distinct().ToList();
            if (leaders is [{ } one] && Alive.Contains(one)) return one;
        }

        throw new InvalidOperationException($"Nobody was elected within {seconds} s.");
    }

    private void Wake(RegionId region, Address address)
    {
        var place = _places[region];
        var shell = new MachineShell(MachineTable.Create(address, place.Settings!), place.Settings!);
        var history = place.HistoryOf(address);
        var own = history.Count == 0 ? null : new StoredRecord(shell.Machine.RowKey, history.Count, history[^1]);
        var activation = new Activation(shell);
        place.Activations[address] = activation;
        shell.Start(own, [], Moment());
        Cycle(region, address, activation);
    }

    private void Deliver(RegionId region, Address to, Message message, Action<Reply> reply)
    {
        if (to.Kind == ActorKind.Region)
        {
            reply(_places[region].IsAlive ? Regions(region, message) : new Unanswered("dead"));
            return;
        }

        if (!_places[region].Activations.TryGetValue(to, out var activation) || !activation.Shell.Receive(message, out var call))
        {
            reply(new Unanswered("nobody is there"));
            return;
        }

        activation.Callers.Add(call, reply);
        Cycle(region, to, activation);
    }

    private void Cycle(RegionId region, Address address, Activation activation)
    {
        var place = _places[region];
        var history = place.HistoryOf(address);
        while (IsCurrent() && activation.Shell.HasWork(Now))
        {
            long? etag = null;
            if (activation.Shell.Begin(Moment()) is { } write)
            {
                history.Add(write.Value);
                etag = history.Count;
                if (write.Value.Row is CoordinatorRow { Term: { Value: > 0 } term }) LeadersOf(term.Value).Add(region);
            }

            var release = activation.Shell.Commit(etag, Moment());
            foreach (var (call, reply) in release.Replies)
            {
                if (activation.Callers.Remove(call, out var caller)) caller(reply);
            }

            foreach (var send in release.Sends) Send(region, address, activation, send);
        }

        if (!IsCurrent() || activation.Shell.NextWake is not { } wake || wake == DateTimeOffset.MinValue) return;
        var at = _now + Math.Max(1, (long)(wake - Now).TotalMilliseconds);
        if (!activation.Timers.Add(at)) return;
        After(at - _now, () =>
        {
            activation.Timers.Remove(at);
            Cycle(region, address, activation);
        });

        bool IsCurrent() => place.Activations.GetValueOrDefault(address) == activation;
    }

    private void Send(RegionId from, Address sender, Activation activation, OutboundSend send)
    {
        var isDone = false;
        After(2_000, () => Answered(new Unanswered("silence")));
        if (Fails(from, send.To.Region)) return;
        After(1 + _chance.Next(80), () =>
        {
            if (!_places.ContainsKey(send.To.Region)) return;
            Deliver(send.To.Region, send.To, send.Body, reply =>
            {
                if (!Fails(send.To.Region, from)) After(1 + _chance.Next(80), () => Answered(reply));
            });
        });

        void Answered(Reply reply)
        {
            if (isDone) return;
            isDone = true;
            if (_places[from].Activations.GetValueOrDefault(sender) != activation) return;
            activation.Shell.Answered(send.Number, reply);
            Cycle(from, sender, activation);
        }
    }

    private bool Fails(RegionId from, RegionId to) =>
        from != to && (CutOff.Contains(from) || CutOff.Contains(to) || _chance.Next(1000) < Lost);

    private HashSet<RegionId> LeadersOf(long term)
    {
        if (!Leaders.TryGetValue(term, out var leaders)) Leaders.Add(term, leaders = []);
        return leaders;
    }

    private void After(long milliseconds, Action step) => _queue.Enqueue(step, (_now + milliseconds, ++_number));

    private Moment Moment() => new(Now, _chance.NextUInt64());

    private sealed class Place
    {
        public RegionSettings? Settings { get; set; }

        public bool IsAlive { get; set; }

        public Dictionary<Address, Activation> Activations { get; } = [];

        /// <summary>Everything that was written to each row, in order.</summary>
        public Dictionary<Address, List<StoredMachine>> Histories { get; } = [];

        public List<StoredMachine> HistoryOf(Address address)
        {
            if (!Histories.TryGetValue(address, out var history)) Histories.Add(address, history = []);
            return history;
        }
    }

    private sealed class Activation(MachineShell shell)
    {
        public MachineShell Shell => shell;

        public Dictionary<CallId, Action<Reply>> Callers { get; } = [];

        /// <summary>When it will be woken. A second timer for one moment would renew itself for ever.</summary>
        public HashSet<long> Timers { get; } = [];
    }
}
