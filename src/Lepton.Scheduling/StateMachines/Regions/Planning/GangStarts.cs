using System.Runtime.InteropServices;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Rooms;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>
/// Elastic gangs whose least members have their places. They begin at the end of the pass, when it is known who else
/// waits: with more members, where there is spare room.
/// </summary>
internal sealed class GangStarts(RegionBooks books, OrderDesk orders, RoomKeeper keeper, SpareRoom spare)
{
    private readonly List<Begun> _begun = [];
    private readonly List<StartProposal> _starts = [];

    /// <param name="Members">All that may start, in order; the first have the places.</param>
    private sealed record Begun(
        QueuedJob Job, int First, TaskShape Shape, Asker By,
        List<(int Index, WaitingTask? Before)> Members, List<Choice> Places, Trial Trial);

    /// <summary>Takes over the trial that has the gang's places. Its queue is charged until it begins.</summary>
    public void Add(
        QueuedJob job, int first, TaskShape shape, Asker asker,
        List<(int Index, WaitingTask? Before)> members, List<Choice> places, Trial trial)
    {
        var begun = new Begun(job, first, shape, asker, [.. members], [.. places], trial);
        _begun.Add(begun);
        for (var m = 0; m < places.Count; m++) Take(begun, m);
    }

    public void Send(bool isWhole, Moment now, Effects effects)
    {
        foreach (var begun in isWhole ? _begun : []) Widen(begun, now);
        foreach (var begun in _begun) Send(begun, now, effects);
        _begun.Clear();
    }

    /// <summary>First into the room that is kept for it, then where nobody else waits.</summary>
    private void Widen(Begun begun, Moment now)
    {
        // Tasks that were placed after it may have rules about it.
        var group = begun.Job.GroupOf(begun.First);
        var shape = books.Neighbours.Among(
            group.ShapeOf(begun.First), begun.Job.Spec.Tenant, begun.Job.Job, group.Group.Template);
        shape = keeper.Models.Beside(shape, begun.Places);
        var asker = begun.By;
        using var view = books.ReservedQuota.SeenBy(asker, shape, now.At);
        while (begun.Places.Count < begun.Members.Count)
        {
            var node = books.Prefetches.Find(new(begun.Job.Job, begun.Members[begun.Places.Count].Index))?.Node;
            var choice = books.Admission.Admit(shape, asker.Queue) is { } admitted
                ? keeper.Picker.Choose(admitted, asker, now, onlyMine: true, on: node)
                : Choice.Nowhere;
            if (choice.IsNowhere) choice = spare.FindBeside(begun.Places, begun.Members.Count, shape, asker, now);
            if (choice.Node is null) return;
            var (index, before) = begun.Members[begun.Places.Count];
            begun.Trial.PlaceMember(new TaskId(begun.Job.Job, index), before, shape, choice);
            begun.Places.Add(choice);
            Take(begun, begun.Places.Count - 1);
        }
    }

    private void Send(Begun begun, Moment now, Effects effects)
    {
        var size = GangSizes.Best(books.Estimator, books.WorkOf(begun.By.Task), begun.By.Members, begun.Places);
        var hasRoom = keeper.Rooms.TryGet(begun.By.Task, out _);
        keeper.Leave(begun.By.Task);
        var gang = new GangRun(
            begun.First, [.. begun.Members.Take(size).Select(m => m.Index)], books.Tenure.Epoch, orders.NextOrder);
        var restore = GangRestore.Of(begun.Job, begun.First);
        _starts.Clear();
        for (var m = 0; m < size; m++)
        {
            var member = begun.By with { Task = new TaskId(begun.Job.Job, begun.Members[m].Index), Members = 1 };
            var start = new StartProposal(member, begun.Places[m], gang);
            _starts.Add(start with { Restore = restore, HasRoomThere = hasRoom });
        }

        begun.Trial.Refund();
        var starts = CollectionsMarshal.AsSpan(_starts);
        if (!keeper.Prefetcher.Defers(starts, begun.Shape, now, effects)) orders.Start(starts, now, effects);
        begun.Trial.Dispose();
    }

    private void Take(Begun begun, int member)
    {
        var task = new TaskId(begun.Job.Job, begun.Members[member].Index);
        begun.Trial.ChargeMember(task, begun.By.Queue, begun.Shape, begun.Places[member], keeper.Times, true);
    }
}
