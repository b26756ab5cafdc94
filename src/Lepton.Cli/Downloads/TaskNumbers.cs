using System.CommandLine.Parsing;
using System.Globalization;

namespace Lepton.Cli.Downloads;

/// <summary>Tasks of a job by their indexes, as array jobs write them: <c>3</c>, <c>0-3,7</c>.</summary>
internal sealed class TaskNumbers(IReadOnlyList<(int First, int Last)> ranges)
{
    /// <summary>The index, where it is a single one.</summary>
    public int? Only => ranges is [var (first, last)] && first == last ? first : null;

    public bool Has(int index) => ranges.Any(r => index >= r.First && index <= r.Last);

    /// <summary>Null with an error at the option where it says something else.</summary>
    public static TaskNumbers? Parse(ArgumentResult result)
    {
        const StringSplitOptions Clean = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        var ranges = new List<(int, int)>();
        foreach (var part in result.Tokens.SelectMany(t => t.Value.Split(',', Clean)))
        {
            var ends = part.Split('-', 2);
            if (Number(ends[0]) is { } first && Number(ends[^1]) is { } last && first <= last)
            {
                ranges.Add((first, last));
                continue;
            }

            result.AddError($"--task is '{part}', which is not an index of a task. For example 3, or 0-3,7.");
            return null;
        }

        return new TaskNumbers(ranges);
    }

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
