using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Events;
using Lepton.Grains.Inspecting;
using Lepton.Grains.Jobs;
using Lepton.Grains.Mirrors;
using Lepton.Grains.Regions;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines;
using Lepton.Scheduling.StateMachines.Coordinators;
using Lepton.Scheduling.StateMachines.Inspecting;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.StateMachines.Regions;
using Lepton.Scheduling.StateMachines.Regions.Answers;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Grains;

/// <summary>
/// The one shell of all grains: enqueue, pump, one write, then replies and messages. It holds no decision: those are in the state machine.
/// </summary>
/// <remarks>
/// Methods interleave and only enqueue. One pump at a time drains the inbox; messages leave outside the turn and their replies come back as inputs.
/// A write that fails or conflicts throws the activation away: callers get <see cref="Unanswered"/>, whose meaning is "not known".
/// </remarks>
public abstract partial class MachineGrain(GrainSetup setup) : Grain, IMachineGrain, IOpenGrain, IViewedGrain
{
    /// <summary>Grains that still owe or wait must not be collected as idle.</summary>
    private static readonly TimeSpan KeepWhileBusy = TimeSpan.FromMinutes(5);

    /// <summary>Timers of Orleans take no more than 49 days, and a job may begin in a year.</summary>
    private static readonly TimeSpan LongestSleep = TimeSpan.FromDays(1);

    private MachineShell? _shell;
    private GrainSetup? _setup;
    private BuddyDoor? _door;
    private RegionSettings _settings = setup.Now;
    private IGrainTimer? _timer;
    private DateTimeOffset? _armedFor;
    private bool _keptAlive;
    private bool _pumping;

    /// <summary>The readers that wait while the machine decides on another thread; null at other times.</summary>
    private Action? _afterDeciding;

    /// <summary>A cycle may outlast the deactivation, after which Orleans refuses every call.</summary>
    private bool _isDeactivated;
    private bool _wasCalled;
    private Reply? _dead;       // what everybody hears from then on
    private (string Key, long ETag)? _owing;       // the last write, until all that it owes is answered
    private Row? _stored;       // its own row, as last read or written
    private ulong _seed;
    private DateTimeOffset _activeSince;

    /// <summary>The machines of buddy jobs have the store and the settings of their holding.</summary>
    protected GrainSetup Setup => _setup ??= (_door = OpenDoor())?.Setup ?? setup;

    private protected HostServices Host => setup.Host.Value;

    /// <summary>Null for a grain of another name, which creates its machine itself.</summary>
    private Address? Place => field ??=
        GetType().Name is var name && name.EndsWith(nameof(Grain), StringComparison.Ordinal)
        && Enum.TryParse<ActorKind>(name.AsSpan(..^nameof(Grain).Length), out var kind)
            ? new(setup.Settings.Region, kind, this.GetPrimaryKeyString())
            : null;

    private OpenCalls Calls => field ??= new(Place, setup);

    /// <summary>The machine of this activation; null before it has one.</summary>
    protected IStateMachine? Machine => _shell?.Machine;

    /// <summary>The machine of this key, by the name of the grain: <c>RegionGrain</c> carries a <see cref="ActorKind.Region"/>. Called once for each activation.</summary>
    protected virtual IStateMachine Create(string key) =>
        MachineTable.Create(BuddyRoutes.AtHome(Place!.Value with { Key = key }), _settings);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        MessageSender.Take();
        _settings = Setup.Now;
        if (IsDeposed()) return;
        try
        {
            await Load(cancellationToken);
        }
        catch (Exception error) when (error is not (StoreUnavailableException or RowsRefusedException
            or OperationCanceledException or TimeoutException or OrleansException))
        {
            _shell = null;
            Fail(error);
        }
    }

    private async Task Load(CancellationToken cancellationToken)
    {
        var machine = Create(this.GetPrimaryKeyString());
        Setup.Events?.Activated(machine.Self.Kind);
        var own = await Setup.Store.Read(machine.RowKey, cancellationToken);
        var side = machine.SideKey(own?.Value.Row) is { } key ? await Setup.Store.Read(key, cancellationToken) : null;
        if (side is not null) own = await Setup.Store.Read(machine.RowKey, cancellationToken);
        Setup.Events?.Read(_stored = own?.Value.Row);
        var scanned = new List<Row>();
        foreach (var scan in machine.Scans(own?.Value.Row)) await Scan(scan, scanned, cancellationToken);
        Scanned(scanned);
        _shell = new MachineShell(machine, _settings);
        _shell.Start(own, side, scanned, Now());
        if (own is { Value.Owed.IsEmpty: false } owing) _owing = (_door?.Prefix + machine.RowKey, owing.ETag);
        _activeSince = Setup.Clock.GetUtcNow();
        Kick();
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        Die(reason.Description);
        _isDeactivated = true;
        return Task.CompletedTask;
    }

    public virtual Task<Reply> Ask(Message message) =>
        _door is null || IsDeposed() ? Take(message) : _door.Guard(message, Take);

    private Task<Reply> Take(Message message)
    {
        var arrival = Calls.Arrive(message);
        if (_dead is not null && (_door is not null || _shell is null)) DeactivateOnIdle();
        if (_dead is not null) return Calls.AnswerNow(arrival, _dead);
        if (_shell is null) return Calls.AnswerNow(arrival, new Unanswered("not activated"));
        _wasCalled = true;
        FollowSettings(_shell);
        if (!_shell.Receive(message, out var call))
        {
            return Calls.AnswerNow(arrival, new Busy(Setup.Settings.ResendFirst));
        }

        var reply = Calls.Open(call, arrival);
        Kick();
        return reply;
    }

    /// <summary>For people who look: changes nothing, and keeps no idle activation alive.</summary>
    public Task<MemoryState> Peek() => Read(() => new MemoryState(_shell?.Machine.Row, _activeSince)
    {
        Holds = _shell?.Machine is not RegionMachine region ? default :
        [
            .. from hold in ReservationList.Of(region.State)
               select new InspectedHold(hold.Owner, hold.What, hold.Why, hold.From, hold.Until),
        ],
    });

    Task<GrainView?> IViewedGrain.Show(ViewPage page) => Read(() => (_dead is null ? Machine : null) switch
    {
        RegionMachine region => region.Inspection.Show(page, Now()),
        NodeMachine { Row: NodeRow row } node => new NodeInspection(row, node).Show(page),
        _ => null,
    });

    Task<ImmutableArray<ShareReport>> IViewedGrain.Shares() =>
        Read(() => ((Machine as CoordinatorMachine)?.ShareReports ?? []).ToImmutableArray());

    /// <summary>Reads the machine while no other thread changes it.</summary>
    private Task<T> Read<T>(Func<T> read)
    {
        var task = new Task<T>(read);
        if (_afterDeciding is null) task.RunSynchronously(TaskScheduler.Default);
        else _afterDeciding += () => task.RunSynchronously(TaskScheduler.Default);
        return task;
    }

    /// <summary>Woken by what the store says. An activation that is behind the store would never do what the row says: it makes place for one that reads.</summary>
    public async Task<bool> Wake()
    {
        if (_dead is not null && _shell is null) DeactivateOnIdle();
        if (IsDeposed() || _dead is not null || _shell is null) return false;
        FollowSettings(_shell);
        var stored = await Setup.Store.ReadETag(_shell.Machine.RowKey, CancellationToken.None);
        if (_dead is not null) return false;
        if (!_shell.IsBehind(stored))
        {
            _wasCalled = true;
            if (_shell.Rests && LeavesAtRest) DeactivateOnIdle();
            return _shell.Rests;
        }

        LogConflict(Setup.Log, _shell.Machine.Self, stored);
        Die("another activation has written the row");
        DeactivateOnIdle();
        return false;
    }

    /// <summary>
    /// True where much arrives at a time: then the pump lets others come first, so that they are handled, and written, together. Without it what
    /// arrives is handled at once, one scheduling less for each message.
    /// </summary>
    protected virtual bool Gathers => true;

    /// <summary>
    /// True where deciding may take long: it is done outside of the turn, on what the machine knew when the cycle began. Meanwhile the grain takes in what
    /// arrives, turns down what is too much, and answers the keeper.
    /// </summary>
    protected virtual bool DecidesApart => false;

    /// <summary>
    /// How long an idle activation is worth keeping beyond the age at which its class is collected: what it costs to read it again. Zero: not at all.
    /// </summary>
    protected virtual TimeSpan WorthKeeping => TimeSpan.Zero;

    /// <summary>True where an idle activation holds too much memory to wait for its collection.</summary>
    private protected virtual bool LeavesAtRest => false;

    /// <summary>Adds the rows of one of the machine's scans to those of the scans before.</summary>
    private protected virtual async Task Scan(RowScan scan, List<Row> rows, CancellationToken cancel)
    {
        await foreach (var record in Setup.Store.Scan(scan, cancel)) rows.Add(record.Value.Row);
    }

    /// <summary>The activation has read these rows beside its own.</summary>
    private protected virtual void Scanned(IReadOnlyList<Row> rows)
    {
    }

    /// <summary>The row is durable.</summary>
    private protected virtual void Written(Row row)
    {
    }

    /// <summary>A row that the machine has carried is durable.</summary>
    private protected virtual void Wrote(KeptRow row)
    {
    }

    /// <summary>A cycle is durable, and its replies and messages are about to leave.</summary>
    private protected virtual void Committed()
    {
    }

    /// <summary>Takes a message of the machine to its receiver.</summary>
    /// <remarks>Messages to other regions have no window, which a silent region would fill.</remarks>
    private protected virtual Task<Reply> Send(Address to, Message message) =>
        to.Region == setup.Settings.Region ? setup.Windows.Send(to, message, SendNow) : SendNow(to, message);

    /// <remarks>Somebody may be looking in another region, so a message to one always names its sender.</remarks>
    private Task<Reply> SendNow(Address to, Message message) =>
        setup.Recorder.IsOn || to.Region != setup.Settings.Region
            ? SendNamed(to, message)
            : Setup.Gateway.Ask(to, message, CancellationToken.None);

    private async Task<Reply> SendNamed(Address to, Message message)
    {
        MessageSender.Set(_shell!.Machine.Self);
        return await Setup.Gateway.Ask(to, message, CancellationToken.None);
    }

    /// <summary>The activation decides nothing more.</summary>
    private protected virtual void Died()
    {
    }

    /// <summary>The machine has work for its agent.</summary>
    protected virtual void Hint()
    {
    }

    private BuddyDoor? OpenDoor() => Place is { } place ? BuddyDoor.Of(place, setup, GrainFactory) : null;

    private Moment Now() => new(Setup.Clock.GetUtcNow(),
        _seed = new Lepton.Scheduling.SeedStream(_seed + (ulong)Setup.Clock.GetTimestamp()).NextUInt64());

    /// <summary>They come before whatever is asked next.</summary>
    private void FollowSettings(MachineShell shell)
    {
        if (ReferenceEquals(_settings, Setup.Now) || !MachineTable.FollowsSettings(shell.Machine.Self.Kind)) return;
        if (!shell.Receive(new TakeSettings(Setup.Now), out _)) return;      // too much waits: with the next call
        _settings = Setup.Now;
        Kick();
    }

    private void Kick()
    {
        if (_pumping || _dead is not null) return;
        _pumping = true;
        BackgroundTask.Observe(Pump());
    }

    private async Task Pump()
    {
        if (Gathers) await Task.Yield();
        try
        {
            while (_dead is null && !IsDeposed() && _shell!.HasWork(Setup.Clock.GetUtcNow())) await Cycle(_shell);
        }
        catch (RowsRefusedException refusal)
        {
            Die(refusal.Message, refusal.Refused);
        }
        catch (StoreUnavailableException full)
        {
            // The region says it once for all of its machines, see its log. Callers hear whether it may have been written all the same.
            LogNotWritten(Setup.Log, full, _shell!.Machine.Self);
            if (!_isDeactivated) GrainFactory.Report(CycleFailures.OfStore);
            var nothing = $"Region {Setup.Settings.Region} can store nothing now. {full.Message}";
            Die(full.Message, full.Unknown ? null : new Refused(RefusalCode.StoreUnavailable, nothing));
        }
        catch (Exception error)      // nothing above this pump could report it; the activation is thrown away
        {
            Fail(error);
        }

        _pumping = false;
        if (_dead is null) Rearm();
        else if (!_isDeactivated) DeactivateOnIdle();
    }

    private void Fail(Exception error)
    {
        var self = _shell?.Machine.Self ?? Place;
        LogCycleFailed(Setup.Log, error, self);
        if (!_isDeactivated) GrainFactory.Report(CycleFailures.Of(self?.Kind, error));
        Die(error.Message);
    }

    private async Task Cycle(MachineShell shell)
    {
        long? etag = null;
        var now = Now();
        shell.Collect();
        var pending = DecidesApart ? await DecideApart(shell, now) : shell.Decide(now);
        if (_dead is not null) return;
        if (pending is { } write)
        {
            var own = new RowWrite(write.Key, write.ExpectedETag, write.Value);
            IReadOnlyList<RowWrite> batch = write.Carried.IsEmpty ? [own] : [own, .. await Carried(write.Carried)];
            var written = await Store(batch);
            if (_dead is not null) return;
            if (written is null)
            {
                LogConflict(Setup.Log, shell.Machine.Self, write.ExpectedETag);
                Die("another activation has written the row");
                return;
            }

            etag = written[0];
            if (write.Value.Row is not MapsRow)
            {
                _owing = write.Value.Owed.IsEmpty ? null : (_door?.Prefix + write.Key, written[0]);
            }

            if (!write.Carried.IsEmpty) shell.Carried(written[1..]);
            Written(write.Value.Row);
            foreach (var row in write.Carried) Wrote(row);
        }

        var release = shell.Commit(etag, Now());
        Committed();
        foreach (var (call, reply) in release.Replies) Calls.Answer(call, reply);
        foreach (var send in release.Sends) BackgroundTask.Observe(Deliver(shell, send));
        foreach (var told in release.Told) Setup.Events?.Written(told, true);
        if (release.HintAgent) Hint();
        if (release.StartOver) Die("another activation has written more than this one has read");
        if (_dead is not null || _owing is not { } owing || !shell.Rests) return;
        Setup.Resting.Note(owing.Key, owing.ETag);
        _owing = null;
    }

    /// <summary>Writes a batch, and reports its first row, even if the activation has died meanwhile.</summary>
    private async ValueTask<long[]?> Store(IReadOnlyList<RowWrite> batch)
    {
        var row = batch[0].Value!.Row;
        try
        {
            var written = await Setup.Store.Write(batch, CancellationToken.None);
            if (written is null || row is MapsRow) return written;
            Setup.Events?.Written(_stored, row, batch[0].ExpectedETag == 0);
            _stored = row;
            return written;
        }
        catch (Exception error) when (error is not StoreUnavailableException { Unknown: false }
            && JournalEntries.Of(_stored, row).Any())
        {
            Setup.Events?.Journal.Lose("The region does not know whether a write has succeeded.");
            throw;
        }
    }

    /// <summary>Nobody else writes these rows, and the machine's own row fences the batch.</summary>
    private Task<RowWrite[]> Carried(ImmutableArray<KeptRow> rows) => Task.WhenAll(rows.Select(
        async row => new RowWrite(
            row.Key,
            row.ExpectedETag > 0 ? row.ExpectedETag : await Setup.Store.ReadETag(row.Key, CancellationToken.None),
            row.Value)));

    /// <summary>
    /// A machine of a buddy job ends when its region holds the job no more, or has held it anew since.
    /// </summary>
    private bool IsDeposed()
    {
        if (_door?.WhyGone() is not { } refusal) return false;
        Die(refusal.Text, refusal);
        if (_shell is not null) DeactivateOnIdle();
        return true;
    }

    private async ValueTask<PendingWrite?> DecideApart(MachineShell shell, Moment now)
    {
        _afterDeciding = static () => { };
        try
        {
            return await Task.Run(() => Measured(shell, now));
        }
        finally
        {
            (var readers, _afterDeciding) = (_afterDeciding, null);
            readers();
        }
    }

    private PendingWrite? Measured(MachineShell shell, Moment now)
    {
        var began = Setup.Clock.GetTimestamp();
        var pending = shell.Decide(now);
        Setup.Events?.Decided(Setup.Clock.GetElapsedTime(began));
        return pending;
    }

    private async Task Deliver(MachineShell shell, OutboundSend send)
    {
        Reply reply;
        try
        {
            reply = await Send(send.To, send.Body);
        }
        catch (Exception error)      // a gateway does not throw; were it to, the message would never be repeated
        {
            LogDeliveryFailed(Setup.Log, error, send.To);
            reply = new Unanswered(error.Message);
        }

        if (_dead is not null) return;
        shell.Answered(send.Number, reply);
        Kick();
    }

    private Task OnTimer(CancellationToken cancel)
    {
        _armedFor = null;
        if (_dead is not null) return Task.CompletedTask;
        Kick();
        if (!_pumping) Rearm();
        return Task.CompletedTask;
    }

    /// <summary>Most machines never ask for a time and are asked little while they wait: what has not changed is not set again.</summary>
    private void Rearm()
    {
        var wake = _shell!.NextWake;
        if (wake != _armedFor) Arm(wake);
        var keep = _shell.Unanswered > 0 || wake is not null || Calls.Count > 0;

        // The call that caused the activation must not find it gone.
        if (!keep && _wasCalled && LeavesAtRest) DeactivateOnIdle();
        var delay = keep ? KeepWhileBusy : WorthKeeping;
        if (delay == TimeSpan.Zero && !_keptAlive) return;
        _keptAlive = delay > TimeSpan.Zero;
        DelayDeactivation(delay);
    }

    private void Arm(DateTimeOffset? wake)
    {
        _armedFor = wake;
        var due = UntilLook(wake, Setup.Clock.GetUtcNow());
        if (_timer is { } timer) timer.Change(due, Timeout.InfiniteTimeSpan);
        else _timer = this.RegisterGrainTimer(OnTimer, new GrainTimerCreationOptions(due, Timeout.InfiniteTimeSpan) { Interleave = true });
    }

    /// <summary>How long a timer sleeps until a machine wants to be woken. A timer that wakes early finds nothing to do and is set anew.</summary>
    internal static TimeSpan UntilLook(DateTimeOffset? wake, DateTimeOffset now) => wake is not { } at ? Timeout.InfiniteTimeSpan
        : at <= now ? TimeSpan.Zero
        : at - now < LongestSleep ? TimeSpan.FromMilliseconds(Math.Ceiling((at - now).TotalMilliseconds))
        : LongestSleep;

    /// <param name="reply">For those who wait and those who still come; null: it is not known what became of their wish.</param>
    private void Die(string why, Reply? reply = null)
    {
        if (_dead is null) Died();
        _dead ??= reply ?? new Unanswered($"{_shell?.Machine.Self}: {why}");
        _timer?.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Calls.AnswerAll(_dead);
    }
}
