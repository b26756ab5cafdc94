using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Cordons, drains, resumes and repairs nodes.</summary>
internal sealed class NodeTopic(
    RegionDirectory directory, TimeProvider time, MachineAsker asker, IRegionMembers? members)
{
    private const int LongestReason = 200;

    private const int HoldRounds = 3;

    private static readonly TimeSpan s_longestDeadline = TimeSpan.FromDays(365);

    public Task<NodeHeld> HoldNodeAsync(string id, NodeAction action, string? reason, CancellationToken cancel) =>
        Apply(id, action, reason, null, cancel);

    public async Task<NodeHeld> DrainNodeAsync(string id, TimeSpan deadline, string? reason, CancellationToken cancel)
    {
        RequireDeadline(deadline);
        return await Apply(id, NodeAction.Drain, reason, deadline, cancel);
    }

    public async Task<NodeHeld> ScheduleDrainAsync(
        string id, DateTimeOffset at, TimeSpan? deadline, string? reason, CancellationToken cancel)
    {
        RequireDeadline(deadline);
        var (now, start) = (time.GetUtcNow(), at.ToUniversalTime());
        if (start > now && start - now <= s_longestDeadline)
        {
            return await Apply(id, NodeAction.Drain, reason, deadline, cancel, start);
        }

        throw LeptonException.Of(
            ProblemCodes.BadParameter,
            start <= now
                ? $"The time {start:u} has passed; it is {now:u}."
                : $"The time {start:u} is more than {s_longestDeadline.Days} days ahead.",
            "Name another time, or leave it out to drain the node now.");
    }

    /// <exception cref="LeptonException">A drain cannot have this deadline.</exception>
    public static void RequireDeadline(TimeSpan? deadline)
    {
        if (deadline <= TimeSpan.Zero || deadline > s_longestDeadline)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"The deadline of a drain must be above 0 and at most {s_longestDeadline.Days} days.",
                "Leave it out to stop all tasks now.");
        }
    }

    private async Task<NodeHeld> Apply(
        string id,
        NodeAction action,
        string? reason,
        TimeSpan? deadline,
        CancellationToken cancel,
        DateTimeOffset? at = null)
    {
        var node = directory.NodeNamed(id);
        if (reason?.Length > LongestReason)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"The reason has {reason.Length} characters; the limit is {LongestReason}.",
                "Shorten the reason.");
        }

        var hold = action switch
        {
            NodeAction.Cordon => NodeHold.Cordoned,
            NodeAction.Drain => NodeHold.Draining,
            _ => NodeHold.None,
        };
        var row = await Hold(node, hold, hold == NodeHold.None ? null : reason, cancel, deadline, at: at);
        return new NodeHeld
        {
            Id = node.ToString(),
            Hold = row.Hold.ToString(),
            State = row.Phase.ToString(),
            Attempts = row.Grants.Length,
            OnlyCopies = row.OnlyCopies,
            Reason = at is null ? row.HoldReason : reason,
            Deadline = at is null ? row.DrainDeadline : at + deadline,
            DrainsAt = row.ScheduledDrain?.At,
        };
    }

    public async Task<NodeRepairRun> RepairNodeAsync(string id, CancellationToken cancel)
    {
        var node = directory.NodeNamed(id);
        for (var round = 1; ; round++)
        {
            var known = await asker.Ask<NodeDescription>(Address.Of(node), new DescribeNode(node), cancel);
            try
            {
                var number = (known.Row.RepairRun?.Order.Number ?? 0) + 1;
                var said = await asker.Ask<NodeDescription>(Address.Of(node), new RepairNode(node, number), cancel);
                return RepairMap.Of(node, said.Row.RepairRun!);
            }
            catch (LeptonException e) when (e.Code == ProblemCodes.Stale && round < HoldRounds)
            {
                // Another caller asked in between, so the next round reads the node again.
            }
        }
    }

    public async Task<NodeRepairRun> GetRepairAsync(string id, CancellationToken cancel)
    {
        var node = directory.NodeNamed(id);
        var known = await asker.Ask<NodeDescription>(Address.Of(node), new DescribeNode(node), cancel);
        return known.Row.RepairRun is { } run
            ? RepairMap.Of(node, run)
            : throw LeptonException.Of(
                ProblemCodes.NotFound, $"Nobody has asked for a repair of {node}.", $"lepton node repair {node}");
    }

    public async Task<NodeRow> Hold(
        NodeId node,
        NodeHold hold,
        string? reason,
        CancellationToken cancel,
        TimeSpan? deadline = null,
        PriorHold? beforeEvacuation = null,
        DateTimeOffset? at = null)
    {
        for (var round = 1; ; round++)
        {
            var known = await asker.Ask<NodeDescription>(Address.Of(node), new DescribeNode(node), cancel);
            if (hold != NodeHold.Removed && IsShutOut(known.Row))
            {
                throw LeptonException.Of(
                    ProblemCodes.Conflict,
                    $"{node} was removed.",
                    $"Let it back in: `lepton node invite --region {node.Region} --name {node.Name}`. "
                    + "An agent on the machine of its region only has to restart.");
            }

            try
            {
                var order = new HoldNode(node, hold, known.Row.HoldNumber + 1, reason)
                {
                    Deadline = deadline,
                    At = at,
                    BeforeEvacuation = beforeEvacuation,
                };
                return (await asker.Ask<NodeDescription>(Address.Of(node), order, cancel)).Row;
            }
            catch (LeptonException e) when (e.Code == ProblemCodes.Stale && round < HoldRounds)
            {
                // Another caller changed the hold in between, so the next round reads the node again.
            }
        }
    }

    /// <summary>A removed node whose identity has ended cannot come back without an invitation.</summary>
    private bool IsShutOut(NodeRow row) =>
        row.Hold == NodeHold.Removed && row.Node.Region == directory.Self && members?.Has(row.Node.Name) == false;
}
