using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>What the words of a filter mean for nodes, and by what nodes can be sorted.</summary>
internal static class NodeTerms
{
    public static readonly IReadOnlyList<string> Keys = ["state", "region", "name", "model", "label"];

    public static readonly IReadOnlyList<string> SortKeys = ["id", "state", "devices", "held", "attempts", "beat"];

    public static bool Holds(ListTerm term, NodeView node) => term.Key switch
    {
        ListTerm.Anywhere => term.Allows(node.Node.ToString()),
        "state" => term.Allows(KubernetesMap.StateOf(node)),
        "region" => term.Allows(node.Node.Region.Value),
        "name" => term.Allows(node.Node.Name, node.Node.ToString()),
        "model" => term.Allows([.. node.Devices.OrEmpty().Select(d => d.Device.Model).Distinct()]),
        "label" => Labels(term, node),
        _ => false,
    };

    public static bool Labels(ListTerm term, NodeView node) => term.Allows([.. (node.Labels ?? ImmutableSortedDictionary<string, string>.Empty).Select(l => $"{l.Key}={l.Value}")]);

    public static SortPlace PlaceOf(NodeView node, ListSort sort) => new(
        sort.Key switch
        {
            "id" => new SortValue(node.Node.ToString()),
            "state" => new SortValue(KubernetesMap.StateOf(node)),
            "devices" => new SortValue((double)node.Devices.OrEmpty().Length),
            "held" => new SortValue((double)node.Devices.OrEmpty().Sum(d => d.TakenMilli)),
            "attempts" => new SortValue((double)node.Attempts),
            "beat" => new SortValue(node.LastBeat),
            _ => default,
        },
        node.Node.ToString());
}
