using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Preempting;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Searches;

/// <summary>What runs here, as those see it who would put it off: tasks one by one, gangs as wholes.</summary>
internal sealed class RunningWork(RegionBooks books)
{
    private readonly RegionId _self = books.Self;
    private readonly NodeLedger _ledger = books.Ledger;
    private readonly PeerBook _peers = books.Peers;
    private readonly FlightBook _flights = books.Flights;

    private YieldCount Counting =>
        new(books.Desk.Tree, books.Desk.Quotas, new(books.Desk.Tree, books.Settings.MinimumRun));

    /// <summary>What could be put off: everything that holds a node here and was not told to stop yet.</summary>
    /// <param name="now">Null: elastic gangs are not listed by their members, and nothing counts as idle.</param>
    public List<RunningTask> Running(Moment? now = null)
    {
        var running = new List<RunningTask>(_flights.Values.Count);
        var gangs = new SortedDictionary<(JobId Job, Epoch Epoch, long Order), List<Flight>>();
        var elastic = books.Queue.Elastic.Count == 0 ? null : SurplusNow();
        foreach (var flight in _flights.Values)
        {
            if (flight.Region != _self || flight.IsReleased) continue;
            if (flight.Gang is { } gang)
            {
                var start = (flight.Task.Job, gang.Epoch, gang.Order);
                if (!gangs.TryGetValue(start, out var members)) gangs.Add(start, members = []);
                members.Add(flight);
            }
            else if (AsVictim(flight, SurplusOf(flight, elastic)) is { } task)
            {
                running.Add(IsIdle(flight, now) ? task with { IsIdle = true } : task);
            }
        }

        foreach (var members in gangs.Values)
        {
            var surplus = now is null ? null : SurplusOf(members);
            if (AsVictim(members) is { } gang)
            {
                running.Add(gang with
                {
                    Surplus = surplus,
                    IsIdle = members.TrueForAll(one => IsIdle(one, now)),
                    MinimumMembers = surplus is null ? null : members.Count - surplus.Count,
                });
            }

            if (surplus is null) continue;
            foreach (var member in members)
            {
                if (AsVictim(member, surplus) is { } part) running.Add(part with { IsPreemptible = false });
            }
        }

        return running;
    }

    /// <summary>What other regions may count on when a task of theirs has priority over what runs here.</summary>
    public ImmutableArray<Yielding> Yields(Moment now) => _peers.Fleet.IsEmpty ? [] : Counting.Of(
        Running().SelectMany(
            task => (task.Members.Count == 0 ? [task] : task.Members).Select(
                part => (Part: part, Flight: _flights[part.Task], Whole: task))).Select(each => (
            each.Whole with
            {
                Members = [],
                StartedAt = each.Part.StartedAt,
                Surplus = each.Whole.Surplus?.TryTake() == true ? each.Whole.Surplus : null,
            },
            each.Flight.Shape.NeedsDevices ? each.Flight.Learns?.Device ?? "" : "",
            each.Flight.Shape.Demand.Capacity,
            Peer.DeviceMilli(each.Flight.Shape.Demand))),
        now.At);

    private bool IsIdle(Flight flight, Moment? now) =>
        now is { At: var at } && flight.EntryIn(_ledger)?.Devices.HasQuiet == true
        && at - DevicesAtWork.Of(flight, _ledger, at)?.IdleSince >= DeviceActivity.IdleAfter;

    /// <summary>What each elastic array runs beyond its minimum, less what was told to stop.</summary>
    private Dictionary<FreshGroup, Surplus> SurplusNow()
    {
        var surplus = new Dictionary<FreshGroup, Surplus>();
        foreach (var array in books.Queue.Elastic.SelectMany(job => job.Groups).Where(group => group.Elastic is not null))
        {
            surplus.Add(array, new Surplus { Count = array.UnderWay - array.Elastic!.Min });
        }

        foreach (var flight in _flights.Values)
        {
            if ((flight.IsLeaving || flight.IsSurplus) && ArrayOf(flight) is { } array) surplus[array].Count--;
        }

        return surplus;
    }

    private Surplus? SurplusOf(Flight flight, Dictionary<FreshGroup, Surplus>? arrays) =>
        flight.IsSurplus ? new Surplus { Count = 1 }
        : arrays is not null && ArrayOf(flight) is { } array ? arrays[array]
        : null;

    /// <summary>What an elastic gang has beyond its minimum; null: nothing.</summary>
    private Surplus? SurplusOf(List<Flight> members) =>
        members[0].Template.IsElasticGang && ElasticGang.TryRead(books, members, out var gang)
            && members.Count > gang.Range.Min && !members.Exists(one => one.IsLeaving)
            ? new Surplus { Count = members.Count - gang.Range.Min, From = gang.MayResizeAt }
            : null;

    /// <summary>The elastic array of an own task; null: it is of none.</summary>
    private FreshGroup? ArrayOf(Flight flight) =>
        flight.Template is { Elastic: not null, IsGang: false } && books.Queue.Find(flight.Task.Job) is { IsElastic: true } job
            ? job.GroupOf(flight.Task.Index)
            : null;

    private RunningTask? AsVictim(Flight flight, Surplus? surplus = null)
    {
        if (flight.Attempt == 0 || flight.IsLeaving) return null;
        if (!flight.Preemptible && surplus is null) return null;
        if (flight.Amounts is null || flight.EntryIn(_ledger) is not { } entry) return null;
        var victim = flight.AsVictim(entry.Number);
        return surplus is null ? victim : victim with { Surplus = surplus, IsPreemptible = flight.Preemptible };
    }

    /// <summary>The members that are not over; null when one of them may not be put off.</summary>
    private RunningTask? AsVictim(List<Flight> members)
    {
        var parts = new List<RunningTask>(members.Count);
        foreach (var member in members.OrderBy(m => m.Task))
        {
            if (AsVictim(member) is not { } part) return null;
            parts.Add(part);
        }

        return Together(parts);
    }

    /// <summary>Joins the members of a gang to one victim.</summary>
    public static RunningTask Together(List<RunningTask> parts)
    {
        var sum = new long[parts.Max(p => p.Amounts.Length)];
        foreach (var part in parts)
        {
            for (var kind = 0; kind < part.Amounts.Length; kind++) sum[kind] += part.Amounts[kind];
        }

        return parts[0] with
        {
            StartedAt = parts.Max(p => p.StartedAt),
            SavedAt = parts.Exists(p => p.SavedAt is null) ? null : parts.Min(p => p.SavedAt),
            TransferTime = parts.Max(p => p.TransferTime),
            Amounts = sum,
            Members = parts,
        };
    }
}
