using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Cli.Output;

/// <summary>How nodes keep teams apart, for people.</summary>
internal static class TeamWords
{
    public const string Advice = "Start their agents as root with --team-isolation users, or give them --teams.";

    private const int Named = 3;

    /// <summary>The cell of a table.</summary>
    public static string Of(NodeDetail node)
    {
        var isolation = node.TeamIsolation switch
        {
            nameof(TeamIsolation.Users) => "own users",
            nameof(TeamIsolation.Exclusive) => "one at a time",
            _ => "not apart",
        };
        if (node.Teams is not { } teams) return isolation;
        var names = string.Join(',', teams);
        return node.TeamIsolation == nameof(TeamIsolation.None) ? names : $"{names} ({isolation})";
    }

    /// <summary>Names the nodes on which any team's task can read any other's; null: there are none.</summary>
    public static string? NotApart(IEnumerable<NodeDetail> nodes)
    {
        var open = nodes.Where(node => node is { TeamIsolation: nameof(TeamIsolation.None), Teams: null })
            .Where(node => node.State is not (nameof(NodePhase.Lost) or NodeDetail.NoAgent))
            .Select(node => node.Id)
            .ToList();
        var more = open.Count > Named ? $" and {open.Count - Named} more" : "";
        return open.Count == 0
            ? null
            : $"{Words.Count(open.Count, "node")} {(open.Count == 1 ? "does" : "do")} not keep teams apart: "
                + $"{string.Join(", ", open.Take(Named))}{more}";
    }
}
