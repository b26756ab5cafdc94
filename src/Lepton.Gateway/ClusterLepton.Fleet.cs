using Lepton.Client.Cluster;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Client;

public sealed partial class ClusterLepton
{
    private const int LongestReason = 200;

    private const int HoldRounds = 3;

    public async Task<Page<RegionDetail>> ListRegionsAsync(CancellationToken cancel = default)
    {
        var answers = await _fleet.Now(cancel, atWork: true);
        var now = _time.GetUtcNow();
        return new Page<RegionDetail>
        {
            Items = [.. answers.Select(answer => DetailOf(answer, now))],
            Total = answers.Count,
            Truncated = false,
        };
    }

    public async Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel = default)
    {
        var answers = await _fleet.Ask([_ids.RegionNamed(region, region)], cancel, atWork: true);
        return DetailOf(answers[0], _time.GetUtcNow());
    }

    public async Task<NodeHeld> HoldNodeAsync(string id, NodeAction action, string? reason = null, CancellationToken cancel = default)
    {
        var node = NodeNamed(id);
        if (reason?.Length > LongestReason)
        {
            throw LeptonException.Of(ProblemCodes.BadParameter, $"The reason has {reason.Length} characters; the limit is {LongestReason}.", "Maybe make it shorter.");
        }

        var hold = action switch { NodeAction.Cordon => NodeHold.Cordoned, NodeAction.Drain => NodeHold.Draining, _ => NodeHold.None };
        var row = await Hold(node, hold, hold == NodeHold.None ? null : reason, cancel);
        return new NodeHeld
        {
            Id = node.ToString(),
            Hold = row.Hold.ToString(),
            State = row.Phase.ToString(),
            Attempts = row.Grants.Length,
            Reason = row.HoldReason,
        };
    }

    private RegionDetail DetailOf(FleetPicture.RegionAnswer answer, DateTimeOffset now) =>
        WireMap.Of(answer, Self, now) with
        {
            Server = EndpointOf(answer.Region).Http.ToString(),
            Disagreement = Disagreements.GetValueOrDefault(answer.Region.Value),
        };

    private async Task<NodeRow> Hold(NodeId node, NodeHold hold, string? reason, CancellationToken cancel)
    {
        for (var round = 1; ; round++)
        {
            var known = await _asker.Ask<NodeDescription>(Address.Of(node), new DescribeNode(node), cancel);
            if (hold != NodeHold.Removed && IsShutOut(known.Row))
            {
                throw LeptonException.Of(
                    ProblemCodes.Conflict,
                    $"{node} was removed.",
                    $"Let it back in: `lepton node invite --region {node.Region} --name {node.Name}`. "
                    + "An agent on the machine of its region only has to start anew.");
            }

            try
            {
                return (await _asker.Ask<NodeDescription>(Address.Of(node), new HoldNode(node, hold, known.Row.HoldNumber + 1, reason), cancel)).Row;
            }
            catch (LeptonException e) when (e.Code == ProblemCodes.Stale && round < HoldRounds)
            {
                // Somebody else decided in between: decide anew by what the node says now.
            }
        }
    }

    private NodeId NodeNamed(string id)
    {
        if (!NodeId.TryParse(id, out var node))
        {
            throw LeptonException.Of(ProblemCodes.BadParameter, $"'{id}' is not a node.", "Name it as region/name, as `lepton nodes` shows it.");
        }

        _ = _ids.RegionNamed(node.Region.Value, node.Region.Value);
        return node;
    }
}
