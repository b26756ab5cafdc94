using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Searches;

namespace Lepton.Scheduling.StateMachines.Regions.Holding;

/// <summary>Lets the nodes of a task or gang download its large checkpoint before it takes their devices.</summary>
/// <remarks>
/// The task stays in its queue, and its nodes are held from the estimated end of the download. Work that ends earlier
/// may backfill, and work that could preempt the task takes the hold.
/// </remarks>
internal sealed class Prefetcher(RegionBooks books, OrderDesk orders, RegionSearches searches, Commit commit)
{
    private const double LongestSeconds = 86_400;

    private readonly PrefetchBook _book = books.Prefetches;

    /// <summary>When the orders are repeated; null if there are none.</summary>
    public DateTimeOffset? Next { get; private set; }

    /// <summary>Whether a waiting task needs no look, because its download continues.</summary>
    public bool Waits(TaskId leader, Moment now) => books.Holds.IsPrefetching(leader)
        && !books.Holds.IsExpected(leader) && _book.StateOf(leader) is { } state
        && (state.Phase == PrefetchPhase.Downloading || GoesBack(leader, state, now));

    /// <summary>Orders the downloads that these starts need. Returns true if the starts must wait for them.</summary>
    public bool Defers(ReadOnlySpan<StartProposal> starts, TaskShape shape, Moment now, Effects effects) =>
        (shape.NeedsDevices || shape.HasRoles) && starts[0].Place.Node is not null && MayResume(starts[0].By.Task)
        && Defers(starts.ToArray(), shape, now, effects);

    /// <summary>Orders downloads for a task that still runs elsewhere, to the nodes that are held for it.</summary>
    public PrefetchState? CopyAhead(KeepRoom ask, Moment now, Effects effects)
    {
        if (ask.CopyAhead.IsDefaultOrEmpty || books.Holds.HeldFor(ask.Task) is not { } room) return null;
        var gang = new GangRun(ask.Task.Index, [.. Enumerable.Range(ask.Task.Index, ask.Members)], default, 0);
        var restore = new GangRestore(ask.CopyAhead) { IsOneFolder = true };
        var runs = gang.Members.Select((index, rank) => restore.ApplyTo(
            ask.Run with { Task = new(ask.Task.Job, index), Gang = ask.Run.Template.IsGang ? gang : null }, rank));
        var nodes = room.Pieces.SelectMany(piece => Enumerable.Repeat(books.Ledger.Nodes[piece.Node], piece.Count));
        return Order([.. runs.Zip(nodes)], now, effects);
    }

    /// <summary>Repeats the orders, renews the holds, and drops what nobody waits for.</summary>
    public void Look(Moment now, Effects effects)
    {
        foreach (var members in _book.All.ToLookup(one => one.Leader))
        {
            var (leader, state) = (members.Key, _book.StateOf(members.Key));
            var isLost = members.Any(one => books.Ledger.Find(one.Node)?.Phase != NodePhase.Ready);
            var goesBack = state is not null && GoesBack(leader, state, now);
            if (isLost || goesBack) commit.Release(leader);
            else if (state?.Phase == PrefetchPhase.Downloading) Renew(leader, state, now);
            foreach (var one in members)
            {
                if (books.Holds.IsHeld(leader)) one.HeldAt = now.At;
                if (goesBack) SendToCheckpoint(one, state!.Failure, effects);
                if (isLost || goesBack || now.At - one.HeldAt > books.Settings.NodeLease) _book.Remove(one.State.Task);
                else Repeat(one, effects);
            }

            books.Agenda.PlanSoon(now, effects);
        }

        Next = _book.All.Count == 0 ? null : now.At + books.Settings.HeartbeatEvery;
    }

    private bool MayResume(TaskId task) =>
        books.Queue.Find(task) is not null || books.Queue.Find(task.Job)?.Spec.Earlier is not null;

    private bool Defers(StartProposal[] starts, TaskShape shape, Moment now, Effects effects)
    {
        var asker = starts[0].By with { Members = starts.Length };
        var known = _book.ProfilesOf(asker).ToList();
        if (known.Count > 0 && !CheckpointProfile.IsLarge(known.Sum(one => one.Bytes))) return false;
        var runs = Array.ConvertAll(starts, start => (Run: orders.RunOf(start), start.Place.Node!));
        if (!runs.Any(one => one.Run.Resumes) || starts.Any(start => orders.BuildsFirst(start))) return false;
        if (Order(runs, now, effects) is not { } state) return false;
        if (state.Phase != PrefetchPhase.Downloading && !GoesBack(asker.Task, state, now)) return false;
        var places = starts.Select(start => start.Place).ToList();
        var shapes = starts.Select(start => books.Neighbours.PendingShape(start.By.Task)!);
        var pieces = RolePlan.PiecesOf(books.Desk, shapes.Zip(places));
        var amounts = books.Desk.AmountsOf(searches.Models.Beside(shape, places));
        var hold = new Hold(asker.Task, HoldKind.Prefetch, pieces, amounts, now)
        {
            Request = new(shape, asker.Queue, asker.Priority, asker.Members),
            Until = now.At + books.Settings.NodeLease,
        };
        commit.Apply(new Nomination(hold) { DisplacesReservations = true }, now, effects);
        return true;
    }

    private PrefetchState? Order((RunSpec Run, NodeEntry Node)[] members, Moment now, Effects effects)
    {
        if (!members.Any(one => Abilities.Of(one.Node.Spec).Contains(Ability.Prefetch))) return null;
        var (leader, onNode) = (members[0].Run.Task, members.CountBy(one => one.Node).ToDictionary());
        var earlier = _book.All.Where(one => one.Leader == leader).Select(one => one.State.Task);
        foreach (var task in earlier.Except(members.Select(one => one.Run.Task)).ToList()) _book.Remove(task);
        foreach (var (run, node) in members)
        {
            _book.Order(leader, RestoreSpec.Of(run, onNode[node] - 1), node.Id, now, effects);
        }

        effects.WakeAt(Next ??= now.At + books.Settings.HeartbeatEvery);
        return _book.StateOf(leader);
    }

    /// <summary>The hold of a task that runs elsewhere lasts only while its owner renews it.</summary>
    private void Renew(TaskId leader, PrefetchState state, Moment now)
    {
        if (!books.Holds.IsExpected(leader)) commit.Extend(leader, now.At + books.Settings.NodeLease);
        if (state.Progress is not { BytesPerSecond: > 0 } progress || !books.Holds.IsHeld(leader)) return;
        var seconds = (progress.TotalBytes - progress.Bytes) / progress.BytesPerSecond;
        var (hold, start) = (books.Holds.Of(leader)!, now.At.AddSeconds(Math.Clamp(seconds, 0, LongestSeconds)));
        commit.Amend(hold with { Nodes = hold.Nodes with { Start = start.Ticks }, IsPostponed = true });
    }

    private void Repeat(NodePrefetch one, Effects effects)
    {
        effects.Send(Address.Of(one.Node), one.Order, SendMode.Once);
        if (books.Queue.Find(one.State.Task) is not { Run: not null, Claim: null } guest) return;
        books.TellOwner(new(new(guest.Task, guest.LastAttempt), one.State.Progress), effects);
    }

    private static RegionId? SourceOf(NodePrefetch one) =>
        CheckpointProfile.RegionOf(one.Order.Restore.References.FirstOrDefault());

    /// <summary>Whether a waiting task should resume where its checkpoint is, because that did not arrive.</summary>
    /// <remarks>If that region is lost, the task starts here, and its attempt takes a set that it can reach.</remarks>
    private bool GoesBack(TaskId leader, PrefetchState state, Moment now) => state.Phase == PrefetchPhase.Failed
        && SourceOf(_book.Find(leader)!) is { } source && source != books.Self
        && !(books.Peers.Find(source) is { } peer && books.Peers.IsDelegationLost(peer, now.At))
        && books.Queue.Find(leader) is { Claim: null } waiting && waiting.MoveTo != source;

    private void SendToCheckpoint(NodePrefetch one, string? failure, Effects effects)
    {
        if (books.Queue.Find(one.State.Task) is not { } waiting) return;
        var why = $"Its checkpoint did not arrive in {books.Self}. {failure}";
        if (waiting.Run is not null) orders.SendBack(new(waiting.Task, why), effects);
        else books.Queue.Put(books.Queue.TakeAgain(waiting.Task)! with { MoveTo = SourceOf(one), Message = why });
    }
}
