using System.Collections.Immutable;
using Lepton.Contracts;

namespace Lepton.Grains.Costs;

/// <summary>Adds up the lines that have the same key.</summary>
internal sealed class SpentSums
{
    private readonly Dictionary<string, SpentLine> _lines = new(StringComparer.Ordinal);

    /// <summary>The dearest first.</summary>
    public ImmutableArray<SpentLine> Lines =>
    [
        .. _lines.OrderByDescending(line => line.Value.UsdMicros).ThenBy(line => line.Key, StringComparer.Ordinal)
            .Select(line => line.Value),
    ];

    public void Add(SpentLine line)
    {
        var name = string.Join('\n', line.Key);
        _lines[name] = _lines.TryGetValue(name, out var before) ? before.Plus(line) : line;
    }
}
