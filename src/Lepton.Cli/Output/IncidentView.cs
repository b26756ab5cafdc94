using System.Collections.Immutable;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Describes the newest incidents of a job, and quotes the log of the last one.</summary>
internal static class IncidentView
{
    private const int Shown = 5;
    private const int RanksNamed = 8;

    public static IEnumerable<string> Lines(ImmutableArray<JobIncident> incidents, DateTimeOffset now)
    {
        if (incidents.IsEmpty) yield break;
        foreach (var incident in incidents.TakeLast(Shown))
        {
            var node = incident.Node is null ? "" : $" on {incident.Node}";
            yield return $"incident {incident.Number}, {Words.Span(now - incident.At)} ago: rank {incident.Rank} "
                + (incident.Role is null ? "" : $"({incident.Role}) ")
                + $"failed first{node} ({incident.Cause}){Followers(incident.Followers)}"
                + (incident.Restarted ? "; restarted" : "");
            yield return $"  {incident.Message}";
        }

        foreach (var line in incidents[^1].LastLines) yield return $"  | {line}";
    }

    private static string Followers(ImmutableArray<int> ranks) => ranks.Length switch
    {
        0 => "",
        1 => $"; rank {ranks[0]} followed",
        <= RanksNamed => $"; ranks {string.Join(", ", ranks)} followed",
        _ => $"; {ranks.Length} ranks followed",
    };
}
