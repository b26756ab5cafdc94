using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Turns the view of a grain, and the rates of a silo's messages, into the types of the API.</summary>
internal static class GrainViewMap
{
    public static GrainDetail Of(Inspection state, GrainView view) => GrainMap.Of(state) with
    {
        Facts = [.. from one in view.Facts where one.Value != default select new GrainFact(one.Name, Of(one.Value))],
        Tables = [.. view.Tables.Select(Of)],
        Graph = view.Edges.IsEmpty ? null : Of(view.Edges),
    };

    public static SiloMessages Of(MessageRate rate) => new()
    {
        Grain = $"{rate.Grain}",
        Message = rate.Message,
        Count = rate.Count,
        PerSecond = Math.Round(rate.PerSecond, 3),
        P50Ms = Math.Round(rate.Median.TotalMilliseconds, 3),
        P99Ms = Math.Round(rate.P99.TotalMilliseconds, 3),
        Refused = rate.Refused,
        Failed = rate.Failed,
    };

    private static GrainTable Of(ViewTable table) => new()
    {
        Name = table.Name,
        Title = table.Title,
        Columns = table.Columns,
        Rows = [.. table.Rows.Select(row => row.Select(Of).ToImmutableArray())],
        Offset = table.Offset,
        Total = table.Total,
        Empty = table.Total == 0 ? table.Empty : null,
    };

    private static GrainCell Of(ViewCell cell) => new()
    {
        Text = cell.Text is "" ? null : cell.Text,
        At = cell.At,
        Link = cell.IsPlan ? $"/rebalancing/{cell.Text}" : cell.Grain is { } grain ? LinkOf(grain) : null,
    };

    /// <summary>The first mention of a grain gives its label and state.</summary>
    private static GrainGraph Of(ImmutableArray<ViewEdge> edges)
    {
        var vertices = edges.SelectMany(edge => (ViewVertex[])[edge.From, edge.To]).DistinctBy(IdOf).ToList();
        var places = vertices.Index().ToDictionary(one => IdOf(one.Item), one => one.Index);
        return new(
            [.. vertices.Select(Of)],
            [.. edges.Select(edge => new GrainEdge(places[IdOf(edge.From)], places[IdOf(edge.To)])).Distinct()]);

        static (string, Address, string?) IdOf(ViewVertex one) =>
            (one.Kind, one.Grain, one.Folded > 0 ? one.State : null);
    }

    private static GrainVertex Of(ViewVertex vertex) => new()
    {
        Kind = vertex.Kind,
        Key = vertex.Folded > 0 ? null : vertex.Grain.Key,
        Region = vertex.Folded > 0 ? null : vertex.Grain.Region.Value,
        Label = vertex.Label,
        State = vertex.State,
        Folded = vertex.Folded > 0 ? vertex.Folded : null,
        Link = LinkOf(vertex.Grain),
    };

    /// <summary>Most keys begin with their region. Those of guests and services do not tell it.</summary>
    private static string LinkOf(Address grain) => $"/grains/{$"{grain.Kind}".ToLowerInvariant()}/{grain.Key}"
        + (grain.Key.Split('/', '.')[0] == grain.Region.Value && grain.Kind != ActorKind.Service
            ? ""
            : $"?region={grain.Region}");
}
