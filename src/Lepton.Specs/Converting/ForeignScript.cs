using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>A script of a converted file, with the lines that it has there.</summary>
/// <param name="text">The script.</param>
/// <param name="firstLine">The line of the file in which it begins.</param>
/// <param name="keepsLines">False if its lines are not those of the file: notes then name the first one.</param>
internal sealed class ForeignScript(string text, int firstLine, bool keepsLines = true)
{
    private readonly int[] starts = [0, .. text.Index().Where(c => c.Item == '\n').Select(c => c.Index + 1)];

    private ShellQuotes? quotes;

    public string Text => text;

    private ShellQuotes Quotes => quotes ??= new ShellQuotes(text);

    /// <summary>Refuses a script that cannot fit into a spec, before patterns are searched in it.</summary>
    public static void RefuseLong(string? script, int line)
    {
        if (script is null || script.Length <= 2 * SpecLimits.ValueChars) return;
        throw new NotConvertibleException(
            line, $"The script is longer than the {Words.Number(SpecLimits.ValueChars)} characters of run.script.",
            "Move its commands to a file that it calls.");
    }

    /// <summary>The script after changes that leave each line at its place.</summary>
    public ForeignScript With(string changed) => new(changed, firstLine, keepsLines);

    public int LineOf(Match match) => firstLine + (keepsLines ? RowOf(match) : 0);

    public bool IsComment(Match match) => text.AsSpan(starts[RowOf(match)]).TrimStart(" \t").StartsWith('#');

    /// <summary>The matches outside of comment lines.</summary>
    public IEnumerable<Match> Find(Regex pattern) => pattern.Matches(text).Where(match => !IsComment(match));

    /// <summary>The matches that may start a program. Words of comments and messages do not.</summary>
    public IEnumerable<Match> Calls(Regex pattern) => Find(pattern).Where(match => Quotes.IsCall(match.Index));

    /// <summary>The matches that are neither in a comment nor in single quotes.</summary>
    public IEnumerable<Match> Expanded(Regex pattern) => Find(pattern).Where(match => Quotes.Expands(match.Index));

    /// <summary>Puts lines at the top of a script, below the line that names its interpreter.</summary>
    public static string WithPrelude(string script, IReadOnlyCollection<string> prelude)
    {
        var parts = (script.StartsWith("#!", StringComparison.Ordinal) ? script : "#!/bin/bash\n" + script)
            .TrimEnd('\n').Split('\n', 2);
        return string.Join('\n', [parts[0], .. prelude, .. parts[1..]]) + "\n";
    }

    private int RowOf(Match match) => Array.BinarySearch(starts, match.Index) is var at && at >= 0 ? at : ~at - 1;
}
