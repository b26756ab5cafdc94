using System.Collections.Immutable;
using System.Globalization;
using Lepton.Scheduling;
using Values = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace Lepton.Specs;

/// <summary>The parameters of each task: chosen sets, times drawn sets, times the grid, which varies fastest.</summary>
internal static class SweepRows
{
    private static readonly Values None = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    public static ImmutableArray<Values> Of(PlannedTask task)
    {
        var grid = GridRows.Of(task.Grid, task.Grid.Aggregate(1, (product, axis) => product * axis.Value.Count));
        if (task.Sweep is not { } sweep || sweep is { Parameters: null, Random: null }) return grid;
        List<Values> drawn = sweep.Random is { } random
            ? [.. Enumerable.Range(0, random.Samples).Select(Drawn)]
            : [None];
        return
        [
            .. from chosen in sweep.Parameters?.Select(Templates.MapOf) ?? [None]
               from draw in drawn
               from row in grid.DefaultIfEmpty(None)
               select None.SetItems(chosen).SetItems(draw).SetItems(row),
        ];

        // Each value has a stream of its own, so more samples or parameters leave the others as they were.
        Values Drawn(int sample) => None.SetItems(
            from draw in sweep.Random!.Parameters
            let purpose = string.Create(CultureInfo.InvariantCulture, $"{draw.Name} {sample}")
            let stream = SeedStream.For((ulong)(sweep.Random.Seed ?? 0), purpose)
            select KeyValuePair.Create(draw.Name, ValueOf(draw.Value, stream)));
    }

    private static string ValueOf(DrawDocument draw, SeedStream stream) => draw switch
    {
        { Choice: { } values } => values[stream.Next(values.Count)],
        { RandInt: [var low, var high] } => (low + stream.Next(high - low + 1)).ToString(CultureInfo.InvariantCulture),
        { Uniform: [var low, var high] } => Real(low + (stream.NextDouble() * (high - low)), low, high),
        { LogUniform: [var low, var high] } =>
            Real(Math.Exp(Math.Log(low) + (stream.NextDouble() * (Math.Log(high) - Math.Log(low)))), low, high),
        _ => throw new ArgumentException("The draw was not checked.", nameof(draw)),
    };

    /// <summary>Four digits of the range's width read well in a table, and are the same on every machine.</summary>
    private static string Real(double value, double low, double high)
    {
        var digits = 4 + (int)Math.Clamp(Math.Log10(Math.Abs(value) / (high - low)) + 1, 0, 11);
        var culture = CultureInfo.InvariantCulture;
        var rounded = double.Parse(value.ToString($"G{digits}", culture), culture);
        var text = Math.Clamp(rounded, low, high).ToString("R", culture).Replace('E', 'e');
        return text.AsSpan().ContainsAny('.', 'e') ? text : text + ".0";
    }
}
