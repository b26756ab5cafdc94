using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Contact;

/// <summary>Follows the mirror of the region's own buddy jobs, and takes their tasks back from lost regions.</summary>
internal sealed class HeldJobs(RegionBooks books, BuddyLeases leases)
{
    private readonly BuddyBook _buddies = books.Buddies;

    /// <summary>The tasks of jobs that another region holds, on the nodes of this one.</summary>
    private readonly List<Flight> _left = [];

    /// <summary>The <see cref="MirrorRow.Orders"/> when the rows were read.</summary>
    private long _ordersRead;

    /// <summary>The rows that count: those of buddy jobs only while this region holds them.</summary>
    public IReadOnlyList<Row> Restore(IReadOnlyList<Row> scanned)
    {
        var mirror = scanned.OfType<MirrorRow>().FirstOrDefault(row => row.Home == books.Self);
        if (mirror is null) return scanned;
        _ordersRead = mirror.Orders;
        if (_buddies.IsStandIn) return scanned;
        _buddies.Leases.TryAdd(books.Self, default);
        _buddies.HeldSince = mirror.HeldSince(books.Self);
        return _buddies.HeldSince != Epoch.None ? scanned : [.. scanned.Where(row => !IsOfOwnBuddyJob(row))];
    }

    /// <summary>
    /// Counts what still runs here for another holder against quotas and neighbours, until its node lets go.
    /// </summary>
    public void RecallLeft(IReadOnlyList<Row> scanned, Moment now)
    {
        foreach (var row in scanned.OfType<TaskRow>().Where(row => _buddies.IsAway(row.Task.Job)))
        {
            if (row is not { Run: { } run, Current: { End: null, Node: { } node } current }
                || node.Region != books.Self)
            {
                continue;
            }

            run = run with { Template = run.Template with { Preemptible = false } };
            _left.Add(new Flight
            {
                Task = row.Task,
                Shape = TaskShape.OfGuest(run, books.Self),
                Tenant = run.Tenant,
                Template = run.Template,
                Region = books.Self,
                Node = node,
                After = current.Number - 1,
                Attempt = current.Number,
                Since = current.LeasedAt,
                Given = (row.RegionEpoch, row.Order),
                Priority = run.Priority,
            });
            books.Flights.Recall(_left[^1], run.Queue, current.Devices, now);
        }

        // The rows of tasks that the other holder began are in its store. Here only their grants tell of them.
        foreach (var node in scanned.OfType<NodeRow>())
        {
            foreach (var grant in node.Grants.Where(grant => _buddies.IsAway(grant.Attempt.Task.Job)))
            {
                if (books.Flights.Find(grant.Attempt.Task) is null) RecallGrant(node.Node, grant, now);
            }
        }
    }

    public Reply Take(HoldingNews news, Moment now, Effects effects)
    {
        // An order of the activation before may have been on its way through the buddy while the rows were read.
        var isFirst = !_buddies.HasAllOrders && news.HeldSince != Epoch.None && news.At >= books.Tenure.StartedAt;
        if (news.HeldSince != _buddies.HeldSince || (isFirst && news.Orders != _ordersRead))
        {
            effects.StartOver();
            return new Busy(books.Settings.ResendFirst);
        }

        // The write proves that no other activation has read other rows.
        if (_buddies.News is null) effects.Save();
        if (!(_buddies.News?.At > news.At)) _buddies.News = news;
        if (isFirst && !news.HasOrdersOnTheirWay)
        {
            _buddies.HasAllOrders = true;
            books.Agenda.PlanSoon(now, effects);
        }

        ForgetLeft(now, effects);
        leases.Need(books.Self, now, effects);
        if (news.HeldSince == Epoch.None) return new HoldingHeard(0, books.Tenure.Epoch);
        var lost = books.Peers.Known.Select(peer => peer.Region).Append(books.Self)
            .Where(region => _buddies.IsLost(region, now)).ToHashSet();
        if (lost.Count > 0) TakeBack(lost, news.At, now, effects);
        if (!_buddies.IsStandIn)
        {
            var isLeased = _buddies.Leases[books.Self] > now.At;
            return isLeased ? new HoldingHeard(0, books.Tenure.Epoch) : new Busy(books.Settings.ResendFirst);
        }

        return new HoldingHeard(books.Flights.Values.Count(flight => flight.Region == books.Self), books.Tenure.Epoch);
    }

    public Ack Take(TaskCopied copied, Moment now, Effects effects)
    {
        if (books.Queue.Find(copied.Attempt.Task) is not { } task || task.LastAttempt != copied.Attempt.Number)
        {
            return Ack.Done;
        }

        // The task may have given this set up for lost.
        var hadGivenWay = task.RestoreFrom == task.Copied.OrEmpty().FirstOrDefault().Reference;
        task.Copied = copied.Sets;
        if (hadGivenWay && copied.Sets is [var newest, ..]) task.RestoreFrom = newest.Reference;
        books.Agenda.PlanSoon(now, effects);
        return Ack.Done;
    }

    private void RecallGrant(NodeId node, Grant grant, Moment now)
    {
        if (grant is not { Tenant: { } tenant, ChargedTo.Queue: { } queue }) return;
        var template = new TaskTemplate { Group = "", Command = [], Demand = new(grant.Demand), Preemptible = false };
        _left.Add(new Flight
        {
            Task = grant.Attempt.Task,
            Shape = TaskShape.OfGuest(template, books.Self),
            Tenant = tenant,
            Template = template,
            Region = books.Self,
            Node = node,
            After = grant.Attempt.Number - 1,
            Attempt = grant.Attempt.Number,
            Since = grant.GrantedAt,
            Given = default,
        });
        books.Flights.Recall(_left[^1], queue, grant.Devices, now);
    }

    private void ForgetLeft(Moment now, Effects effects)
    {
        if (now.At < books.Tenure.StartedAt + books.Settings.LeaseMargin) return;
        foreach (var flight in _left.Where(flight => !IsHeld(flight)).ToList())
        {
            _left.Remove(flight);
            books.Flights.Take(flight.Task);
            books.Agenda.PlanSoon(now, effects);
        }

        bool IsHeld(Flight flight) =>
            books.Ledger.Find(flight.Node!.Value)?.Held.ContainsKey(new AttemptId(flight.Task, flight.Attempt)) == true;
    }

    private void TakeBack(HashSet<RegionId> lost, DateTimeOffset decidedAt, Moment now, Effects effects)
    {
        var flights = books.Flights.Values
            .Where(f => lost.Contains(f.Region) && !f.TakenBack && f.Attempt > 0 && _buddies.IsOwn(f.Task.Job));
        foreach (var flight in flights.OrderBy(flight => flight.Task))
        {
            flight.TakenBack = true;
            var order = new DelegationLost(flight.Task, flight.Region)
            {
                DecidedAt = decidedAt, HeardAt = _buddies.SilentSince(flight.Region, now),
            };
            effects.Send(Address.Of(flight.Task), order, SendMode.UntilAnswered);
        }

        // Tasks that waited for a checkpoint there go on from an older one.
        if (books.Queue.Count > 0) books.Agenda.PlanSoon(now, effects);
    }

    private bool IsOfOwnBuddyJob(Row row) =>
        row is JobRow job ? _buddies.IsOwn(job.Job) : row is TaskRow task && _buddies.IsOwn(task.Task.Job);
}
