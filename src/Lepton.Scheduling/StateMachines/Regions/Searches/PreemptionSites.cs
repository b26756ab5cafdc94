using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Preempting;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Searches;

/// <summary>Describes the nodes to a search for victims: as they will be once stopping tasks have left.</summary>
internal sealed class PreemptionSites(RegionBooks books, RegionSearches searches)
{
    private readonly NodeCalendar<TaskId> _calendar = books.Holds.Calendar;
    private readonly List<System.Collections.Immutable.ImmutableArray<DeviceGrant>> _grants = [];
    private long[]?[] _free = [];
    private (long, long) _freeAt;

    public void BeginPass() => _freeAt = (-1, -1);

    /// <param name="passesAll">It replaces a replica, whose capacity no reservation could have counted on.</param>
    public List<Site> For(TaskShape shape, in Asker asker, long[] amounts, bool passesAll)
    {
        if (_freeAt != (books.Ledger.Revision, books.Flights.LeavingChanges))
        {
            (_free, _freeAt) =
                (new long[books.Ledger.Nodes.Count][], (books.Ledger.Revision, books.Flights.LeavingChanges));
        }

        var (sites, roles) = (new List<Site>(books.Ledger.Nodes.Count), shape.RolesOf(asker.Members));
        var own = books.ContenderOf(asker, amounts);
        foreach (var node in books.Ledger.Nodes)
        {
            if (node is not { Phase: NodePhase.Ready, IsResting: false, ReplacedFor: null }) continue;
            if (!CouldHoldAny(node, roles)) continue;
            if (searches.Standby.IsHeld(node.Number)) continue;
            if (node.Quarantine?.Excludes(shape.Team) == true) continue;
            long[] free = [.. _free[node.Number] ??= searches.Times.FreeAfterStops(node)];
            var (isReserved, isClosed) = (false, false);
            var holders = _calendar.HoldersOn(node.Number);
            for (var at = 0; at < holders.Count; at++)
            {
                var holder = holders[at];
                if (holder == asker.Task || !_calendar.TryGet(holder, out var room)) continue;
                if (room.IsHeld) Amounts.Add(free, room.TotalOn(node.Number), -1);
                if (room.IsHeld || passesAll || !_calendar.Counts(holder)) continue;

                // Only work that is ahead in the task's own queue keeps it from preempting on its nodes.
                if (holder.Job == asker.Task.Job && holder.Index > asker.Task.Index) continue;
                var other = books.ContenderOf(holder, room.Total);
                if (other.Queue < 0 || books.Precedence.Outranks(own, other)) continue;
                isClosed |= other.Queue == own.Queue && !books.Precedence.OwnsAgainst(own, other);
                isReserved = true;
            }

            if (isClosed) continue;
            sites.Add(new(
                node.Number, free) { Rack = node.RackDomain, Zone = node.ZoneDomain, IsReserved = isReserved });
        }

        return sites;
    }

    /// <summary>
    /// How many tasks of a shape a node's devices hold once its victims and stopping tasks have left.
    /// </summary>
    public int Match(TaskShape shape, Site site, IReadOnlySet<TaskId>? alsoGone = null)
    {
        var node = books.Ledger.Nodes[site.Node];
        var isOfOtherTeam = node.IsOfOneTeam && node.Team != shape.Team;
        if (!shape.NeedsDevices && !isOfOtherTeam) return int.MaxValue;
        _grants.Clear();
        var staying = 0;
        foreach (var attempt in node.HeldAttempts)
        {
            if (IsGone(attempt.Task, attempt.Number)) _grants.Add(node.DevicesOf(attempt));
            else staying++;
        }

        foreach (var task in node.Offered)
        {
            if (IsGone(task, int.MaxValue)) _grants.Add(books.Flights.Find(task)?.Devices ?? []);
            else staying++;
        }

        if (isOfOtherTeam && staying > 0) return 0;
        if (!shape.NeedsDevices) return int.MaxValue;
        foreach (var grants in _grants) node.Devices.GiveBack(grants);
        var most = shape.Ways.Max(way => DeviceFit.Rooms(way.Ask with { MaxCount = 0 }, node));
        foreach (var grants in _grants) node.Devices.Take(grants);
        return most;

        bool IsGone(TaskId task, int attempt) => books.Flights.Find(task) is { } flight
            ? flight.IsLeaving || attempt <= flight.After || alsoGone?.Contains(task) == true
                || site.Gone.Exists(gone => gone.Task == task && gone.HeldFrom is null)
            : attempt != int.MaxValue;
    }

    public PreemptorRoles RolesOf(RolePlan plan, DomainLimits? limits)
    {
        return new(plan.Needs, Most, sites => plan.Pack(limits, sites.Select(SpaceOf)));

        int Most(int role, Site site) => plan.MostEver(plan.Roles[role], books.Ledger.Nodes[site.Node]) is > 0 and var n
            ? Math.Min(n, Match(plan.Roles[role].Shape, site))
            : 0;

        NodeSpace SpaceOf(Site site) =>
            plan.Space(books.Ledger.Nodes[site.Node], site.Free, [.. plan.Roles.Select((_, role) => Most(role, site))]);
    }

    /// <summary>Whether a task that needs no victim has anything to wait for on these nodes, or in its quota.</summary>
    public bool IsWorthHolding(TaskShape shape, int queue, Victims found) =>
        !books.Desk.QuotasOf(shape).HasUnused(queue, found.Quota)
        || found.Pieces.Select(piece => books.Ledger.Nodes[piece.Node]).Any(node =>
            node.HeldAttempts.Any(attempt => books.Flights.Find(attempt.Task) is { IsLeaving: true })
            || (_calendar.HoldersOn(node.Number).Any(holder => !books.Holds.IsHeld(holder) && _calendar.Counts(holder))
                && Placer.TakesIfNotHeld(shape, node)));

    private static bool CouldHoldAny(NodeEntry node, RoleShape[] roles)
    {
        foreach (var role in roles)
        {
            if (NodeFit.CouldEverFit(role.Shape, node)) return true;
        }

        return false;
    }
}
