using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Knows how each place of a shell script is quoted, so that a variable can be put there.</summary>
internal sealed partial class ShellQuotes
{
    private readonly Quoting[] places;

    private ShellQuotes(string script)
    {
        places = new Quoting[script.Length];
        var open = new Stack<char>();
        var documents = new Queue<Match>();
        for (var at = 0; at < script.Length; at++)
        {
            var (letter, inside) = (script[at], open.TryPeek(out var top) ? top : '(');
            var quoting = inside switch { '\'' => Quoting.Single, '"' => Quoting.Double, _ => Quoting.None };
            places[at] = quoting;
            if (quoting != Quoting.None && letter == inside) open.Pop();
            else if (quoting == Quoting.Single) continue;
            else if (letter == '\\') at = Fill(at, at + 2, Quoting.Literal) - 1;
            else if (letter == '(' && (quoting == Quoting.None || script[at - 1] == '$')) open.Push(letter);
            else if (quoting == Quoting.Double) continue;
            else if (letter == ')') open.TryPop(out _);
            else if (letter is '\'' or '"') open.Push(letter);
            else if (letter == '#' && (at == 0 || char.IsWhiteSpace(script[at - 1])))
            {
                at = Fill(at, EndOfLine(script, at), Quoting.Comment) - 1;
            }
            else if (HereDocument().Match(script, at) is { Success: true } start) documents.Enqueue(start);
            else if (letter == '\n')
            {
                while (documents.TryDequeue(out var document)) at = SkipDocument(script, at, document);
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

    private static int EndOfLine(string script, int at) =>
        script.IndexOf('\n', at) is >= 0 and var end ? end : script.Length;

    private int Fill(int from, int until, Quoting quoting)
    {
        until = Math.Min(until, places.Length);
        places.AsSpan(from..until).Fill(quoting);
        return until;
    }

    /// <returns>The end of the line that closes the document.</returns>
    private int SkipDocument(string script, int at, Match start)
    {
        var quoting = start.Groups["quote"].Success ? Quoting.Literal : Quoting.Double;
        while (at < script.Length)
        {
            var from = at + 1;
            at = Fill(from, EndOfLine(script, from), quoting);
            if (script.AsSpan(from..at).Trim().SequenceEqual(start.Groups["end"].ValueSpan)) break;
        }

        return at;
    }

    [GeneratedRegex("""\G(?<!<)<<-?[ \t]*(?<quote>['"\\])?(?<end>[A-Za-z_][\w-]*)""")]
    private static partial Regex HereDocument();
}
