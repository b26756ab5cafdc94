using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>What this region tells the coordinator: its devices, and its work as counts of classes.</summary>
/// <remarks>Cost: O(nodes + running tasks + groups of waiting jobs + waiting tasks that differ).</remarks>
internal sealed class WorkReporter(IMovingView state, Movable movable, ReservedNodes reserved, CopyBuyer buyer)
{
    private readonly RegionId _self = state.Self;

    public WorldReport Report(Moment now)
    {
        var reach = new Reach(state);
        var counts = new WorkTally();
        var running = Pieces().Select(piece => CountOf(piece.Members, reach, now));
        foreach (var piece in running.OrderByDescending(piece => (piece.MayMove, piece.Left))) counts.Add(piece);
        using var trial = new Trial(state);
        AddWaiting(counts, reach, trial, now);
        return new WorldReport(
            _self,
            now.At,
            [.. new PoolReporter(state).Pools(reserved)],
            [.. counts.Counts],
            state.Links.Table)
        {
            Quotas = [.. new PoolReporter(state).Quotas()],
            CanSwap = true,
            CopyDemands = buyer.Report(),
        };
    }

    /// <summary>Own work that was started, each role of a gang as a whole with the first member in front.</summary>
    public IEnumerable<(PlacedTask First, List<PlacedTask> Members)> Pieces()
    {
        var gangs = new Dictionary<(JobId, int, Epoch, long), List<PlacedTask>>();
        foreach (var placed in state.Placed.Values.Where(IsOwnWork).OrderBy(f => f.Task))
        {
            if (placed.Gang is not { } gang)
            {
                yield return (placed, [placed]);
                continue;
            }

            var start = (placed.Task.Job, gang.First + placed.Template.RoleRanks().First, gang.Epoch, gang.Order);
            if (gangs.TryGetValue(start, out var members)) members.Add(placed);
            else gangs.Add(start, [placed]);
        }

        foreach (var members in gangs.Values) yield return (members[0], members);
    }

    /// <summary>Describes one running task or gang. Work of unknown length runs as long again as it has.</summary>
    public WorkCount CountOf(List<PlacedTask> members, Reach reach, Moment now)
    {
        var (first, work) = (members[0], state.WorkOf(members[0], now));
        var count = new WorkCount(
            ClassOf(first, members, reach),
            1,
            members.TrueForAll(member => movable.May(member, now)),
            movable.ExpectedLeft(first, now) ?? new[] { Movable.Left(null), work.Done.Ran }.Max(),
            members.Max(member => Movable.Lost(member, now)),
            members.Sum(member => member.Saves.Checkpoint?.Bytes ?? 0))
        {
            Startup = state.Estimator.Startup(work) + members.Max(member => member.Saves.TransferTime),
            AwaitsRate = first.Done?.Progress is not null && first.Reports.Progress?.StepsPerSecond is null,
        };
        count = count with { DataSeconds = DataSeconds(first, count.What.Regions) };
        count = WithSpeeds(count, work, first.Shape, count.What.On!);
        return first.Region != _self && work.Template.IsElasticGang && first.Gang is not { IsResizable: true }
            ? WithGrowth(count, work, reach)
            : count;
    }

    public WorkClass ClassOf(PlacedTask first, List<PlacedTask> members, Reach reach)
    {
        var (regions, devices) = reach.Of(state.Copies.Narrow(first.Shape.Plain, first.Task.Job));
        var known = state.ModelOf(first) ?? first.Learns?.Device;
        var on = string.IsNullOrEmpty(known) ? devices.FirstOrDefault(WorkClass.Cpu) : known;
        return new WorkClass
        {
            Owner = _self,
            Region = first.Region,
            Regions = regions,
            Devices = devices,
            On = on,
            Milli = members.Count * MilliOf(first.Shape.Demand),
            Members = members.Count,
            Queue = state.QueueOf(first.Task),
        };
    }

    /// <summary>Counts own work that waits for capacity alone, with the regions in which it may start now.</summary>
    private void AddWaiting(WorkTally counts, Reach reach, Trial trial, Moment now)
    {
        var waits = new CapacityWaits(state);
        QuotaBook? ofFleet = null;
        foreach (var (name, lines) in state.Queue.Queues)
        {
            if (state.QueueUsage.Find(name) is not (>= 0 and var queue)) continue;
            var kinds = lines.Rows.Where(line => line.Own is not null).SelectMany(line => waits.In(line, now)
                .SelectMany(ByRole)
                .GroupBy(wait => (Group: wait.First.Group!, wait.Shape, Members: wait.IsGang ? wait.Tasks : 1)));
            foreach (var alike in kinds)
            {
                var (_, shape, members) = alike.Key;
                var what = Waits(shape, members, name, reach);
                var (work, from) = (state.WorkOf(alike.First().First.Id), what.Devices.FirstOrDefault(""));
                var left = Movable.Left(movable.ExpectedLeft(work, work.On(from), now));
                var count = WithSpeeds(new(what, 0, false, left, TimeSpan.Zero, 0), work, shape, from);
                var pieces = alike.Sum(wait => wait.Tasks) / members;
                var first = alike.First().First;
                var here = !what.Regions.Contains(_self) ? 0
                    : state.FleetShares.FollowsDemand(queue) && !shape.IsFirm
                    ? TakeFleetQuota(ofFleet ??= state.FleetShares.WholeQuotas(), first, queue, pieces, members)
                    : TakeQuota(trial, first, queue, pieces, members, now);
                if (here > 0) counts.Add(count with { Pieces = here });
                if (here == pieces || what.Regions.Remove(_self) is not { IsEmpty: false } others) continue;
                counts.Add(count with { What = count.What with { Regions = others }, Pieces = pieces - here });
            }
        }
    }

    private bool IsOwnWork(PlacedTask placed) => placed.Task.Owner == _self && placed.Template.CopyTarget is null;

    /// <summary>Prices the inputs and the declared data that a move would have to bring to each region.</summary>
    private ImmutableSortedDictionary<string, double>? DataSeconds(PlacedTask placed, ImmutableArray<RegionId> regions)
    {
        if (placed.Template.Places().IsEmpty) return null;
        var prices = regions.Where(region => region != placed.Region).ToImmutableSortedDictionary(
            region => region.Value,
            region => PlacePrice.InSeconds(state.Regions.Transfer(placed.Shape, placed.Template, (region, 0), region)),
            StringComparer.Ordinal);
        return prices.Values.Any(seconds => seconds >= 1) ? prices : null;
    }

    private static IEnumerable<CapacityWait> ByRole(CapacityWait wait) => !wait.Shape.HasRoles ? [wait] :
        from role in wait.Shape.RolesOf(wait.Tasks)
        select new CapacityWait(
            new(wait.First.Group, wait.First.Index + role.Ranks.First), role.Shape, role.Count, true);

    /// <summary>Returns how many pieces may start in this region, and charges their quota to the trial.</summary>
    private int TakeQuota(Trial trial, in Candidate task, int queue, int pieces, int members, Moment now)
    {
        var taken = 0;
        while (taken < pieces)
        {
            var allowed = StartGates.Allows(state, task, now, GateKinds.Region | GateKinds.Quota);
            if (Math.Min(pieces - taken, allowed.Tasks / members) is not (> 0 and var more)) break;
            var each = state.Admission.Headroom(task.Shape, queue).Each;
            trial.Charge(queue, Amounts.Times(each, more * members), task.Shape);
            taken += more;
        }

        return taken;
    }

    /// <summary>A share comes only once nodes would take the work, so the whole fleet's quota decides.</summary>
    private int TakeFleetQuota(QuotaBook quotas, in Candidate task, int queue, int pieces, int members)
    {
        if (StartGates.Closing(state, task.Shape) is not null) return 0;
        var taken = 0;
        foreach (var piece in state.Admission.Charges(task.Shape, queue, members))
        {
            var more = (int)piece.Index().Where(kind => kind.Item > 0)
                .Select(kind => Math.Max(0, quotas.Unused(queue, kind.Index)) / kind.Item).Append(pieces - taken).Min();
            quotas.Charge(queue, Amounts.Times(piece, more));
            taken += more;
        }

        return taken;
    }

    private WorkClass Waits(TaskShape shape, int members, string queue, Reach reach)
    {
        var (regions, devices) = reach.Of(shape);
        return new WorkClass
        {
            Owner = _self,
            Region = _self,
            Regions = regions.RemoveRange(state.Refusals.ClosedTo(queue, shape.Team)),
            Devices = devices,
            Milli = members * MilliOf(shape.Demand),
            Members = members,
            Queue = queue,
        };
    }

    private static long MilliOf(Demand demand) =>
        demand.NeedsDevices ? Peer.DeviceMilli(demand) : demand.Capacity.MilliCpu;

    /// <summary>An elastic gang that its host may not resize can grow after its return. That counts as speed.</summary>
    private WorkCount WithGrowth(WorkCount count, in Workload work, Reach reach)
    {
        if (count is not { Speeds: { } speeds, OptimizesCost: false }) return count;
        foreach (var (model, speed) in count.Speeds)
        {
            var members = Math.Min(work.Template.GangSize, (int)(reach.FreeOnlyHere(model) / work.MemberWidth));
            if (members <= count.What.Members) continue;
            var grown = state.Estimator.Speed(work, new(model, 1, members * work.MemberWidth)).Rate;
            var gain = grown / state.Estimator.Speed(work, work.On(model)).Rate;
            speeds = speeds.SetItem(model, speed * Math.Max(1, gain));
        }

        return count with { Speeds = speeds };
    }

    private WorkCount WithSpeeds(WorkCount count, in Workload work, TaskShape shape, string from)
    {
        var speeds = RelativeSpeeds.Of(state.Estimator, work, shape, count.What, from);
        return count with
        {
            What = speeds is null ? count.What : count.What with { Kind = RelativeSpeeds.KindOf(work) },
            Speeds = speeds,
            OptimizesCost = work.Template.Speed is { OptimizesCost: true },
        };
    }
}
