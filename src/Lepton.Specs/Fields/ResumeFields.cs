using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>The fields that say how an unchanged program stops, resumes and shows its progress.</summary>
internal static partial class ResumeFields
{
    public const int DefaultRequeues = 100;

    private static readonly (string Name, string Number)[] s_signals =
        [("SIGTERM", "15"), ("SIGINT", "2"), ("SIGHUP", "1"), ("SIGQUIT", "3"), ("SIGUSR1", "10"), ("SIGUSR2", "12")];

    public static readonly TextShape Signal = new("a signal", 16, (text, _) => SignalNamed(text) is null
        ? new("is not a stop signal.", $"Use one of {string.Join(", ", s_signals.Select(signal => signal.Name))}.")
        : null)
    {
        AnyScalar = true,
        Normalize = (text, _) => SignalNamed(text)!,
    };

    public static readonly ListShape<string> Arguments = new(Rules.Argument, 1, SpecLimits.CommandParts, "arguments")
    {
        Single = line => line.Kind != NodeKind.Text ? null : new(NodeKind.List, line.Mark)
        {
            Items = [.. from word in Word().Matches(line.Text)
                        select line with { Text = string.Concat(word.Groups[1].Captures) }],
        },
    };

    public static readonly TextShape Pattern = new("a regular expression", 500, (text, _) => ProblemOf(text));

    private static readonly ListShape<int> s_codes = new(new IntShape(1, 255), 1, 255, "exit codes") { Unique = true };

    public static readonly ObjectShape<RequeueDocument> Requeue = new ObjectShape<RequeueDocument>(() => new())
    {
        Short = ShortForm.Of("max", "integer", "For example {max: 100, exitCodes: [75]}."),
    }
        .Field("max", new IntShape(0, 10_000), d => d.Max, (d, v) => d with { Max = v },
            "How often the program may ask. Default 100.")
        .Field("exitCodes", s_codes, d => d.ExitCodes, (d, v) => d with { ExitCodes = v },
            "The exit codes by which it asks. It can also create the file `LEPTON_REQUEUE_FILE`.");

    /// <summary>Reads a name with or without SIG, or a number. Returns null for any other signal.</summary>
    public static string? SignalNamed(string text) => Array.Find(
        s_signals, one => text.ToUpperInvariant() is var word && (one.Name == word || one.Name[3..] == word)
            || one.Number == text).Name;

    private static TextProblem? ProblemOf(string pattern)
    {
        const string Example = @"For example 'iter (?<step>\d+)/(?<total>\d+)'.";
        try
        {
            return ProgressPatterns.Parse(pattern).GetGroupNames().Except(["0", ProgressPatterns.Total]).ToList()
                is [ProgressPatterns.Step] ? null : new("must name the group step, and may name total.", Example);
        }
        catch (RegexParseException wrong)
        {
            return new($"is not a regular expression: see character {wrong.Offset}.", Example);
        }
        catch (NotSupportedException)
        {
            return new("has a lookaround or a backreference, or is too large.", Example);
        }
    }

    /// <summary>A word of a command line. The group has its parts without their quotes.</summary>
    [GeneratedRegex("""(?:"(?<1>[^"]*)"|'(?<1>[^']*)'|(?<1>\S))+""")]
    private static partial Regex Word();
}
