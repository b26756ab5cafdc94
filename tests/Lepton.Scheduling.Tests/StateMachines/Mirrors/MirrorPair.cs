using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Mirrors;

namespace Lepton.Scheduling.Tests.StateMachines.Mirrors;

/// <summary>The mirrors of us-east and its buddy in virtual time. The seats grant each wish of the holder.</summary>
internal sealed class MirrorPair
{
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(20);

    private Moment _now = new(DateTimeOffset.UnixEpoch, 1);

    public MirrorPair(bool isBuddyOlder = false)
    {
        IsBuddyOlder = isBuddyOlder;
        Restart(Holder);
        Restart(Buddy);
        Run(5);
        Assert.Equal(Some.West, Holding?.Buddy);
    }

    public Side Holder { get; } = new(Some.East);

    public Side Buddy { get; } = new(Some.West);

    public Holding? Holding { get; private set; }

    /// <summary>The buddy lacks an ability, and drops a new member of jobs.</summary>
    public bool IsBuddyOlder { get; set; }

    public int RowsShipped { get; private set; }

    public void Keep(Row row) =>
        Assert.True(Holder.Shell.Receive(new KeepRows(Holding!.Since, [new(row.Key, 0, new(row, []))]), out _));

    public void Restart(Side side)
    {
        var settings = Some.Settings(side.Region) with { Witnesses = [new("witness")], Buddies = [Some.West] };
        side.Shell = new(new MirrorMachine(Some.East, settings), settings);
        side.Calls.Clear();
        side.Shell.Start(side.Own, [new RegionRow { Region = side.Region, Epoch = Some.Epoch1 }], _now);
    }

    /// <param name="stalled">This side handles nothing meanwhile.</param>
    public void Run(double seconds, Side? stalled = null)
    {
        for (var end = _now.At.AddSeconds(seconds); _now.At < end; _now = new(_now.At + s_step, _now.Seed + 4))
        {
            if (stalled != Holder) Cycle(Holder, Buddy);
            if (stalled != Buddy) Cycle(Buddy, Holder);
        }
    }

    private void Cycle(Side side, Side other)
    {
        if (side.Shell.Begin(_now) is { } write)
        {
            side.Own = new(write.Key, 1, write.Value);
            foreach (var (key, _, value) in write.Carried)
            {
                if (value is null) side.Rows.Remove(key);
                else side.Rows[key] = side == Buddy && IsBuddyOlder ? AsOlder(value.Row) : value.Row;
            }
        }

        var release = side.Shell.Commit(1, _now);
        foreach (var (call, reply) in release.Replies)
        {
            if (side.Calls.Remove(call, out var answer)) answer(IsBuddyOlder ? AsOlder(reply) : reply);
        }

        var sender = side.Shell;
        foreach (var (number, to, message) in release.Sends)
        {
            if (message is ShipRows batch) RowsShipped += batch.Rows.Length;
            if (to != other.Shell.Machine.Self) sender.Answered(number, HostAnswer(side, message));
            else if (other.Shell.Receive(message, out var call)) other.Calls[call] = r => sender.Answered(number, r);
        }
    }

    private static Row AsOlder(Row row) => row is JobRow job ? job with { StallReportedAt = null } : row;

    private static Reply AsOlder(Reply reply) => reply switch
    {
        MirrorOpened opened => opened with { Abilities = JobNeeds.All.Remove(Ability.SoftDeadline) },
        MirrorView view => view with { Abilities = JobNeeds.All.Remove(Ability.SoftDeadline) },
        _ => reply,
    };

    private Reply HostAnswer(Side side, Message message)
    {
        if (message is WishHolding wish && side == Holder) Holding = wish.Next;
        return message switch
        {
            AskSeat => new SeatWord(default, Some.East, default, new(default, 0, []), default!, true, true)
            {
                Held = Holding is null ? [] : [Holding],
            },
            HoldingNews => new HoldingHeard(0, Some.Epoch1),
            ListRows => new RowsListed([.. side.Rows.Keys], []),
            ReadRows read => new RowsRead([.. read.Keys.Select(key =>
                new KeptRow(key, 0, side.Rows.TryGetValue(key, out var row) ? new(row, []) : null))]),
            _ => Ack.Done,
        };
    }

    internal sealed class Side(RegionId region)
    {
        public RegionId Region => region;

        public MachineShell Shell { get; set; } = null!;

        public StoredRecord? Own { get; set; }

        public Dictionary<string, Row> Rows { get; } = [];

        public Dictionary<CallId, Action<Reply>> Calls { get; } = [];
    }
}
