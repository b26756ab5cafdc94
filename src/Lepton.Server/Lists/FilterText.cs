using System.Collections.Immutable;
using System.Text;
using Lepton.Client.Wire;
using Lepton.Contracts;

namespace Lepton.Server;

/// <summary>
/// Reads what a person types above a list: words with spaces between, of which each must hold.
/// <c>key:value</c>, <c>key:a,b</c>, <c>-key:value</c>, or a bare word. Double quotes hold spaces, commas and colons together.
/// </summary>
internal static class FilterText
{
    private const int LongestText = 1000;

    /// <exception cref="LeptonException">A key that the list does not have, or a word that is none.</exception>
    public static ImmutableArray<ListTerm> Terms(string? text, IReadOnlyList<string> keys)
    {
        if (string.IsNullOrWhiteSpace(text)) return [];
        if (text.Length > LongestText)
        {
            throw Wrong(
                $"The filter has {text.Length} characters; {LongestText} are allowed.", "Use *, or fewer words.");
        }

        return [.. Words(text).Select(word => Term(word, keys))];
    }

    /// <summary><c>-ended</c>, <c>metric.loss</c>; null: the list's own order.</summary>
    /// <param name="keys">Those that end in a dot take a name behind it.</param>
    /// <exception cref="LeptonException">A key by which the list cannot be sorted.</exception>
    public static ListSort? Sort(string? text, IReadOnlyList<string> keys)
    {
        if (string.IsNullOrWhiteSpace(text)) return null;
        var isDescending = text[0] == '-';
        var word = text[(isDescending ? 1 : 0)..];
        foreach (var key in keys)
        {
            if (string.Equals(key, word, StringComparison.OrdinalIgnoreCase) && key[^1] != '.') return new ListSort(key, null, isDescending);
            if (key[^1] != '.' || word.Length <= key.Length) continue;
            if (word.StartsWith(key, StringComparison.OrdinalIgnoreCase)) return new ListSort(key[..^1], word[key.Length..], isDescending);
        }

        throw Wrong(
            $"This list cannot be sorted by '{word}'.",
            $"Use one of: {string.Join(", ", keys.Select(k => k[^1] == '.' ? $"{k}NAME" : k))}; "
            + "with - before it the largest come first.");
    }

    private static ListTerm Term(Word word, IReadOnlyList<string> keys)
    {
        if (word.Key is null) return new ListTerm(ListTerm.Anywhere, word.Values, word.IsNot);
        var key = keys.FirstOrDefault(k => string.Equals(k, word.Key, StringComparison.OrdinalIgnoreCase))
            ?? throw Wrong($"This list has no '{word.Key}' to filter by.", $"Use one of: {string.Join(", ", keys)}.");
        return word.Values.IsEmpty ? throw Wrong($"'{word.Key}:' has no value.", $"Write it as {key}:VALUE.") : new ListTerm(key, word.Values, word.IsNot);
    }

    private static List<Word> Words(string text)
    {
        var words = new List<Word>();
        var (isQuoted, hasBegun, part) = (false, false, new StringBuilder());
        var (key, isNot, values) = ((string?)null, false, ImmutableArray.CreateBuilder<string>());
        foreach (var c in text)
        {
            if (c == '"')
            {
                (isQuoted, hasBegun) = (!isQuoted, true);
            }
            else if (!isQuoted && char.IsWhiteSpace(c))
            {
                End();
            }
            else if (!isQuoted && c == '-' && !hasBegun)
            {
                (isNot, hasBegun) = (true, true);
            }
            else if (!isQuoted && c == ':' && key is null && part.Length > 0)
            {
                key = part.ToString();
                part.Clear();
            }
            else if (!isQuoted && c == ',' && key is not null)
            {
                Value();
            }
            else
            {
                hasBegun = true;
                part.Append(c);
            }
        }

        if (isQuoted) throw Wrong("A double quote of the filter is not closed.", "Close it, as in \"two words\".");
        End();
        return words;

        void Value()
        {
            if (part.Length > 0) values.Add(part.ToString());
            part.Clear();
        }

        void End()
        {
            Value();
            if (key is not null || values.Count > 0) words.Add(new Word(key, isNot, values.ToImmutable()));
            (key, isNot, hasBegun) = (null, false, false);
            values.Clear();
        }
    }

    private static LeptonException Wrong(string what, string hint) => LeptonException.Of(ProblemCodes.BadParameter, what, hint);

    private readonly record struct Word(string? Key, bool IsNot, ImmutableArray<string> Values);
}
