using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>Which teams a node takes now. The node has the last word, because a region's plan may be stale.</summary>
internal static class TeamRule
{
    /// <summary>Returns null if the node takes a task of this team beside the grants that it holds.</summary>
    public static Refused? WhyNot(NodeSpec spec, TenantId team, IEnumerable<LiveGrant> grants, NodeId node)
    {
        if (!spec.Takes(team))
        {
            return new Refused(RefusalCode.DoesNotFit, $"Node {node} takes no tasks of team {team}.");
        }

        var isTaken = spec.TeamIsolation == TeamIsolation.Exclusive
            && grants.Any(live => live.Grant.Tenant is { } other && other != team);
        return isTaken
            ? new Refused(RefusalCode.DoesNotFit, $"Node {node} runs one team at a time, and another team has it.")
            : null;
    }
}
