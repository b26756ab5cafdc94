namespace Lepton.Client.Wire;

/// <summary>Names the columns of a comparison so that no name appears twice.</summary>
internal static class ColumnNames
{
    /// <summary>A parameter or metric whose name is taken gets <c>param.</c> or <c>metric.</c> before it.</summary>
    public static IReadOnlyList<string> Of(
        IReadOnlyList<string> first, IEnumerable<string> parameters, IEnumerable<string> metrics)
    {
        var names = new List<string>(first);
        var taken = new HashSet<string>(first, StringComparer.Ordinal);
        foreach (var (kind, name) in parameters.Select(p => ("param", p)).Concat(metrics.Select(m => ("metric", m))))
        {
            var free = name;
            while (!taken.Add(free)) free = $"{kind}.{free}";
            names.Add(free);
        }

        return names;
    }
}
