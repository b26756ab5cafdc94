using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>The items of a simulated map and what its program makes of them, which follow from its command.</summary>
internal sealed class MapProgram
{
    private readonly HashSet<int> _failing = [], _fatal = [];

    public MapProgram(TaskTemplate template)
    {
        Total = int.Parse(template.Command[1], CultureInfo.InvariantCulture);
        var chance = SeedStream.For(ulong.Parse(template.Command[2], CultureInfo.InvariantCulture), "map program");
        SecondsPerItem = 0.01 * Math.Pow(100, chance.NextDouble());
        IsUnreadable = template.Map!.Items == MapItems.Lines && chance.Chance(0.05);
        var failing = chance.Chance(0.15) ? 0.1 : 0;
        var fatal = chance.Chance(0.02) ? 1 : chance.Chance(0.2) ? 0.05 : 0;
        for (var item = 0; item < Total; item++)
        {
            if (chance.Chance(failing)) _failing.Add(item);
            if (chance.Chance(fatal)) _fatal.Add(item);
        }
    }

    public int Total { get; }

    public double SecondsPerItem { get; }

    public bool IsUnreadable { get; }

    public static ImmutableArray<string> CommandOf(int total, int draw) =>
        ["map", total.ToString(CultureInfo.InvariantCulture), draw.ToString(CultureInfo.InvariantCulture)];

    /// <summary>The items that the program answers with an error.</summary>
    public IEnumerable<int> FailuresIn(ItemRange items) =>
        Enumerable.Range(items.First, items.Count).Where(_failing.Contains);

    public bool DiesAt(ItemRange items) => _fatal.Overlaps(Enumerable.Range(items.First, items.Count));
}
