using System.Globalization;
using System.Text;

namespace Lepton.Agent.Keeping;

/// <summary>One way in which a secret appears in a log: as text or in Base64.</summary>
/// <remarks>
/// Encoders differ in which characters they escape, so each character matches by itself: plain, or as JSON or a URL
/// writes it. No spelling of a character begins with another one, so a match never has to go back.
/// </remarks>
internal sealed class SecretForm
{
    /// <summary>What <see cref="Match"/> returns in place of a length.</summary>
    public const int No = 0, Unfinished = -1;

    /// <summary>Shorter texts stand in every log by chance.</summary>
    private const int ShortestBytes = 6;

    /// <summary>A line break is a wrap after so many characters. Earlier, it would hold whole lines back.</summary>
    private const int BeforeWrap = 4;

    private readonly byte[][][] _characters;
    private readonly bool _mayWrap;

    private SecretForm(string text, Func<Rune, IEnumerable<string>> spellings, bool mayWrap = false)
    {
        var known = text.EnumerateRunes().Distinct()
            .ToDictionary(rune => rune, rune => spellings(rune).Distinct().Select(Encoding.UTF8.GetBytes).ToArray());
        (_characters, _mayWrap) = ([.. text.EnumerateRunes().Select(rune => known[rune])], mayWrap);
    }

    /// <summary>The first two bytes of all that may match.</summary>
    public IEnumerable<int> Starts =>
        (from first in _characters[0]
         from second in _characters[1]
         select StartOf([.. first, .. second])).Distinct();

    public static int StartOf(ReadOnlySpan<byte> text) => (text[0] << 8) | text[1];

    public static IEnumerable<SecretForm> Of(string secret)
    {
        // Each line counts alone too: shells and loggers change what stands between the lines of a value.
        var texts = secret.Split('\n').Append(secret).Select(text => text.Trim()).Distinct()
            .Where(text => Encoding.UTF8.GetByteCount(text) >= ShortestBytes).ToList();
        return texts.Count == 0 ? [] : texts.SelectMany(AsText).Concat(AsBase64(secret.Trim()));
    }

    /// <summary>Returns the length of the secret with which the text begins.</summary>
    public int Match(ReadOnlySpan<byte> text)
    {
        var at = 0;
        for (var i = 0; i < _characters.Length; i++)
        {
            if (_mayWrap && i >= BeforeWrap)
            {
                if (text[at..] is [(byte)'\r', ..]) at++;
                if (text[at..] is [(byte)'\n', ..]) at++;
            }

            var length = MatchOne(_characters[i], text[at..]);
            if (length <= 0) return length;
            at += length;
        }

        return at;
    }

    private static int MatchOne(byte[][] spellings, ReadOnlySpan<byte> text)
    {
        var result = No;
        foreach (var spelling in spellings)
        {
            if (text.StartsWith(spelling)) return spelling.Length;
            if (text.Length < spelling.Length && spelling.AsSpan().StartsWith(text)) result = Unfinished;
        }

        return result;
    }

    /// <summary>Escapes begin with a backslash or a percent sign, so a form has each either plain or escaped.</summary>
    private static IEnumerable<SecretForm> AsText(string text)
    {
        string[] signs = ["", "\\", "%", "\\%"];
        return signs.Where(escaped => escaped.All(text.Contains)).Select(escaped => new SecretForm(
            text,
            rune => rune.Value is not ('\\' or '%') ? Spellings(rune)
                : escaped.Contains((char)rune.Value, StringComparison.Ordinal) ? Escapes(rune)
                : [rune.ToString()]));
    }

    /// <summary>
    /// After other bytes, as in <c>user:secret</c>, a secret begins at one of three places of a group. The characters
    /// that it shares with its neighbours are no part of the form.
    /// </summary>
    private static IEnumerable<SecretForm> AsBase64(string secret)
    {
        var bytes = Encoding.UTF8.GetBytes(secret);
        for (var before = 0; before < 3; before++)
        {
            var whole = Convert.ToBase64String([.. new byte[before], .. bytes]);
            var own = whole[(((before * 8) + 5) / 6)..((before + bytes.Length) * 8 / 6)];
            yield return new SecretForm(own, InBase64, mayWrap: true);
            if (own.Length >= 4 * BeforeWrap) yield return new SecretForm(own[BeforeWrap..], InBase64, mayWrap: true);
        }

        static IEnumerable<string> InBase64(Rune rune) => rune.Value switch
        {
            '+' => Spellings(rune).Append("-"),
            '/' => Spellings(rune).Append("_"),
            _ => Spellings(rune),
        };
    }

    private static IEnumerable<string> Spellings(Rune rune) =>
        rune.IsAscii && Rune.IsLetterOrDigit(rune) ? [rune.ToString()] : Escapes(rune).Prepend(rune.ToString());

    private static IEnumerable<string> Escapes(Rune rune)
    {
        var text = rune.ToString();
        foreach (var digits in (string[])["X", "x"])
        {
            yield return string.Concat(Encoding.UTF8.GetBytes(text).Select(one => "%" + Hex(one, digits + "2")));
            yield return string.Concat(text.Select(one => @"\u" + Hex(one, digits + "4")));
        }

        if (text is "\"" or "\\" or "/" or "'") yield return "\\" + text;
        if ("\b\f\n\r\t".IndexOf(text, StringComparison.Ordinal) is >= 0 and var at) yield return $"\\{"bfnrt"[at]}";
        if (text is "\"") yield return @"\\\""";        // JSON inside of JSON
        if (text is " ") yield return "+";

        static string Hex(int number, string format) => number.ToString(format, CultureInfo.InvariantCulture);
    }
}
