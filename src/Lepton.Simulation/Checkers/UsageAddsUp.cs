using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// A ledger has each charge of its nodes exactly once, and at least what the attempts that completed there have used.
/// </summary>
/// <remarks>A completion is uncharged only if no row has stored it, and its node has forgotten its start.</remarks>
internal sealed class UsageAddsUp(IWorldView world) : IChecker
{
    private const double Rounding = 1e-6;

    private readonly Dictionary<(NodeId Node, long Number), double> _charges = [];
    private readonly Dictionary<(AttemptId Attempt, RegionId Region), double> _completed = [];
    private readonly HashSet<AttemptId> _stored = [];
    private readonly HashSet<AttemptId> _forgotten = [];
    private readonly HashSet<RegionId> _wentBack = [];
    private readonly Dictionary<AttemptId, double> _cores = [];

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case RowWritten { After.Value.Row: NodeRow { Charging.IsDefaultOrEmpty: false } row }:
                _charges[(row.Node, row.Charges)] = row.Charging.Sum(span => span.Minutes * span.Each.CoreSeconds);
                break;
            case ProcessStarted started:
                _cores[started.Attempt] = started.Demand.MilliCpu / 1000.0;
                break;
            case MessageArrived { Message: AttemptEnded { End.Cause: AttemptEndCause.Completed, Node: { } on } ended }:
                var seconds = (ended.End.EndedAt - ended.End.StartedAt)?.TotalSeconds ?? 0;
                _completed.TryAdd((ended.Attempt, on.Region), seconds * _cores.GetValueOrDefault(ended.Attempt));
                break;
            case MessageArrived { Message: AttemptEnded { End: { StartedAt: null } end } lost }
                when end.Cause == AttemptEndCause.LeaseExpired:
                _forgotten.Add(lost.Attempt);
                break;
            case RowWritten { After.Value.Row: TaskRow { Current.End.Cause: AttemptEndCause.Completed } task }:
                _stored.Add(new AttemptId(task.Task, task.Attempt));
                break;
            case RowWritten { After.Value.Row: GuestRow { End.Cause: AttemptEndCause.Completed } guest }:
                _stored.Add(guest.Attempt);
                break;
            case StoreWentBack back:
                _wentBack.Add(back.Region);
                break;
        }
    }

    public void End()
    {
        foreach (var region in world.Regions.Except(_wentBack))
        {
            if (world.Read(region, UsageRow.KeyOf(region))?.Value.Row is not UsageRow head) continue;
            var pages = world.Rows(region, UsagePageRow.Prefix).SelectMany(p => ((UsagePageRow)p.Value.Row).Lines);
            var counted = head.Open.Concat(pages).Sum(line => line.Amounts.CoreSeconds);
            var charged = _charges.Where(charge => charge.Key.Node.Region == region).Sum(charge => charge.Value);
            var used = _completed.Where(one => one.Key.Region == region && IsKnown(one.Key.Attempt))
                .Sum(one => one.Value);
            if (Math.Abs(counted - charged) <= Rounding && counted >= used - Rounding) continue;
            world.Violate(
                Rules.UsageAddsUp,
                $"The ledger of {region} has {counted:0.###} core seconds. Its nodes charged {charged:0.###}, "
                + $"and completed attempts used {used:0.###}.",
                UsageRow.KeyOf(region));
        }
    }

    private bool IsKnown(AttemptId attempt) => _stored.Contains(attempt) || !_forgotten.Contains(attempt);
}
