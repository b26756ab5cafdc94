using System.CommandLine.Parsing;
using System.Globalization;
using Lepton.Client.Wire;

namespace Lepton.Cli.Downloads;

/// <summary>Tasks of a job by their indexes, as array jobs write them: <c>3</c>, <c>0-3,7</c>.</summary>
/// <param name="names">Further tasks by their names, such as <c>train/1</c>, or whole groups.</param>
internal sealed class TaskNumbers(IReadOnlyList<(int First, int Last)> ranges, IReadOnlyList<string> names)
{
    /// <summary>The index or name, where a single task is meant.</summary>
    public string? Only => (ranges, names) switch
    {
        ([var (first, last)], []) when first == last => first.ToString(CultureInfo.InvariantCulture),
        ([], [var name]) when name.Contains('/', StringComparison.Ordinal) => name,
        _ => null,
    };

    public IEnumerable<string> Groups => names.Select(name => name.Split('/')[0]);

    public bool Has(TaskSummary task) => names.Contains(task.Group) || names.Contains(task.NameInJob)
        || names.Contains(task.NameInJob?.Split('/')[0])
        || (ChosenOutput.IndexOf(task) is var index && ranges.Any(r => index >= r.First && index <= r.Last));

    /// <summary>Null with an error at the option where it says something else.</summary>
    public static TaskNumbers? Parse(ArgumentResult result)
    {
        const StringSplitOptions Clean = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        var (ranges, names) = (new List<(int, int)>(), new List<string>());
        foreach (var part in result.Tokens.SelectMany(t => t.Value.Split(',', Clean)))
        {
            var ends = part.Split('-', 2);
            if (Number(ends[0]) is { } first && Number(ends[^1]) is { } last && first <= last)
            {
                ranges.Add((first, last));
                continue;
            }

            if (char.IsAsciiLetterLower(part[0]))
            {
                names.Add(part);
                continue;
            }

            result.AddError($"--task is '{part}', which is not an index of a task. For example 3, or 0-3,7.");
            return null;
        }

        return new TaskNumbers(ranges, names);
    }

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
