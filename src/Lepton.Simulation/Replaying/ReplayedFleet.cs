using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Coordinators;
using Lepton.Scheduling.StateMachines.Regions;
using Lepton.Scheduling.StateMachines.Seats;

namespace Lepton.Simulation.Replaying;

/// <summary>The product's own state machines in a replay. Their messages take no time and are never lost.</summary>
internal sealed class ReplayedFleet
{
    private readonly OrderedDictionary<Address, MachineShell> _shells = [];
    private readonly Dictionary<(MachineShell Callee, CallId Call), (MachineShell Caller, long Send)> _calls = [];
    private readonly Link[] _links;
    private SeedStream _seeds = new(1);

    /// <param name="regions">A single region runs without seat and coordinator.</param>
    public ReplayedFleet(RegionSettings[] regions, DateTimeOffset start)
    {
        (Now, _links) = (start, [.. regions.SelectMany(region => region.Links.Links)]);
        foreach (var settings in regions)
        {
            Add(new RegionMachine(settings.Region, settings), settings);
            if (regions.Length == 1) break;
            Add(new SeatMachine(settings.Region, settings), settings);
            Add(new CoordinatorMachine(settings.Region, settings), settings);
        }
    }

    public DateTimeOffset Now { get; set; }

    /// <summary>The next timer. Only those of regions are delayed, because an election needs exact ones.</summary>
    public DateTimeOffset? NextWake(TimeSpan delay) => _shells.Values.Min(
        shell => shell.Machine is RegionMachine && shell.NextWake < Now + delay ? Now + delay : shell.NextWake);

    public void Tell(RegionId region, Message message) => _shells[Address.Of(region)].Receive(message, out _);

    /// <summary>Tells the region that runs an attempt, and its owner.</summary>
    public void Tell(ReplayedAttempt attempt, Message message)
    {
        Tell(attempt.Region, message);
        if (attempt.IsGuest) Tell(attempt.Id.Task.Owner, message);
    }

    public TimeSpan TransferTime(long bytes, RegionId? from, RegionId to) =>
        Array.Find(_links, link => link.From == from && link.To == to) is { } link
            ? TimeSpan.FromSeconds((link.RoundTripMs / 1000) + (bytes * 8 / (link.MegabitPerSecond * 1e6)))
            : TimeSpan.Zero;

    /// <summary>Runs the machines until none has work at this time.</summary>
    /// <param name="answer">Answers the messages to machines that the replay does not run.</param>
    public void Run(Func<Message, Reply> answer, CancellationToken cancel)
    {
        while (_shells.Values.FirstOrDefault(shell => shell.HasWork(Now)) is { } shell)
        {
            cancel.ThrowIfCancellationRequested();
            var now = new Moment(Now, shell.Machine is RegionMachine ? 1 : _seeds.NextUInt64());
            var release = shell.Commit(shell.Begin(now)?.ExpectedETag + 1, now);
            foreach (var (call, reply) in release.Replies)
            {
                if (_calls.Remove((shell, call), out var open)) open.Caller.Answered(open.Send, reply);
            }

            foreach (var send in release.Sends)
            {
                if (!_shells.TryGetValue(send.To, out var callee)) shell.Answered(send.Number, answer(send.Body));
                else if (callee.Receive(send.Body, out var call)) _calls.Add((callee, call), (shell, send.Number));
            }
        }
    }

    private void Add(IStateMachine machine, RegionSettings settings)
    {
        _shells[machine.Self] = new MachineShell(machine, settings with { InboxLimit = int.MaxValue });
        _shells[machine.Self].Start(null, [], new Moment(Now, 1));
    }
}
