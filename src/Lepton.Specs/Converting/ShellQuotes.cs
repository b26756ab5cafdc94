using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Knows how each place of a shell script is quoted, and to which command it belongs.</summary>
internal sealed partial class ShellQuotes
{
    private readonly string script;
    private readonly Quoting[] places;

    /// <summary>For each place, where its command begins.</summary>
    private readonly int[] commands;

    public ShellQuotes(string script)
    {
        (this.script, places, commands) = (script, new Quoting[script.Length], new int[script.Length]);
        var open = new Stack<(char Letter, int Command)>();
        var documents = new Queue<Match>();
        for (int at = 0, command = 0; at < script.Length; at++)
        {
            var (letter, inside) = (script[at], open.TryPeek(out var top) ? top.Letter : '(');
            var quoting = inside switch { '\'' => Quoting.Single, '"' => Quoting.Double, _ => Quoting.None };
            (places[at], commands[at]) = (quoting, command);
            if (quoting != Quoting.None && letter == inside) open.Pop();
            else if (quoting == Quoting.Single) continue;
            else if (letter == '\\') at = Fill(at, at + 2, Quoting.Literal, command) - 1;
            else if (letter == '(' && (quoting == Quoting.None || script[at - 1] == '$'))
            {
                open.Push((letter, command));
                command = at + 1;
            }
            else if (quoting == Quoting.Double) continue;
            else if (letter == ')') command = open.TryPop(out var outer) ? outer.Command : at + 1;
            else if (letter is '\'' or '"') open.Push((letter, command));
            else if (letter == '#' && (at == 0 || char.IsWhiteSpace(script[at - 1])))
            {
                at = Fill(at, EndOfLine(script, at), Quoting.Comment, command) - 1;
            }
            else if (HereDocument().Match(script, at) is { Success: true } start) documents.Enqueue(start);
            else if (Separator().IsMatch(script, at))
            {
                while (letter == '\n' && documents.TryDequeue(out var document)) at = SkipDocument(at, document);
                command = at + 1;
            }
        }
    }

    private enum Quoting
    {
        None,
        Single,
        Double,
        Literal,
        Comment,
    }

    /// <summary>The text as one word in which the shell expands nothing.</summary>
    public static string Word(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    /// <summary>Puts variables in place of the matches outside of comments.</summary>
    /// <param name="script">The script.</param>
    /// <param name="pattern">What is replaced.</param>
    /// <param name="variableOf">The name of the variable for a match; null leaves it.</param>
    /// <param name="onLiteral">Hears of a match that stays, since the shell expands nothing at its place.</param>
    public static string Replace(string script, Regex pattern, Func<Match, string?> variableOf, Action<Match> onLiteral)
    {
        var places = new ShellQuotes(script).places;
        return pattern.Replace(script, match =>
        {
            if (places[match.Index] == Quoting.Comment || variableOf(match) is not { } name) return match.Value;
            if (places[match.Index] == Quoting.Literal) onLiteral(match);
            return places[match.Index] switch
            {
                Quoting.None => $"\"${{{name}}}\"",
                Quoting.Single => $"'\"${{{name}}}\"'",
                Quoting.Double => $"${{{name}}}",
                _ => match.Value,
            };
        });
    }

    public bool Expands(int at) => places[at] is Quoting.None or Quoting.Double;

    /// <summary>Quotes may hold commands, as for trap or sh -c, unless they belong to a command that prints.</summary>
    public bool IsCall(int at) => places[at] != Quoting.Comment && !Message().IsMatch(script, commands[at])
        && (places[at] == Quoting.None || StartOfQuotedCommand().IsMatch(script, at));

    private static int EndOfLine(string script, int at) =>
        script.IndexOf('\n', at) is >= 0 and var end ? end : script.Length;

    private int Fill(int from, int until, Quoting quoting, int command)
    {
        until = Math.Min(until, places.Length);
        places.AsSpan(from..until).Fill(quoting);
        commands.AsSpan(from..until).Fill(command);
        return until;
    }

    /// <returns>The end of the line that closes the document.</returns>
    private int SkipDocument(int at, Match start)
    {
        var quoting = start.Groups["quote"].Success ? Quoting.Literal : Quoting.Double;
        while (at < script.Length)
        {
            var from = at + 1;
            at = Fill(from, EndOfLine(script, from), quoting, commands[start.Index]);
            if (script.AsSpan(from..at).Trim().SequenceEqual(start.Groups["end"].ValueSpan)) break;
        }

        return at;
    }

    [GeneratedRegex("""\G(?<!<)<<-?[ \t]*(?<quote>['"\\])?(?<end>[A-Za-z_][\w-]*)""")]
    private static partial Regex HereDocument();

    [GeneratedRegex(@"\G(?:[\n;|`]|(?<![<>])&(?!>)|\{(?=\s))")]
    private static partial Regex Separator();

    [GeneratedRegex(
        @"\G\s{0,200}(?:(?:then|do|else|1?>&2) {1,9}){0,3}"
        + @"(?:(?:echo|printf|cat|die|fail|fatal|err(?:or)?|warn|info|log|usage|which|command -v|:)\s"
        + @"|(?:local |readonly )?\w{0,40}(?i:usage|help|msg|message)\w{0,40}=)")]
    private static partial Regex Message();

    [GeneratedRegex("""\G(?<=(?:[\n;&|(`"']|\b(?:then|do|else|exec|sudo) )[ \t]{0,40}(?:/[\w/.-]{0,100})?)""")]
    private static partial Regex StartOfQuotedCommand();
}
