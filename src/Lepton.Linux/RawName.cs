using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Lepton.Linux;

/// <summary>
/// Names of files as text. On Linux a name is bytes: each byte that is not part of UTF-8 is written <c>\xE9</c>, and a
/// name that holds such a word itself has its backslash written so (<c>\x5C</c>). Every other name stays as it is, and
/// every name can be read back.
/// </summary>
public static partial class RawName
{
    /// <summary>What stands for a byte when a pattern is matched, so that <c>?</c> means one of them.</summary>
    private const string AnyByte = "\uFFFD";

    public static string ToText(ReadOnlySpan<byte> name)
    {
        if (Utf8.IsValid(name) && name.IndexOf("\\x"u8) < 0) return Encoding.UTF8.GetString(name);
        var text = new StringBuilder(name.Length + 8);
        while (!name.IsEmpty)
        {
            var isRune = Rune.DecodeFromUtf8(name, out var rune, out var length) == System.Buffers.OperationStatus.Done;
            if (isRune && !(rune.Value == '\\' && IsWord(name))) text.Append(rune);
            else foreach (var part in name[..length]) text.Append(CultureInfo.InvariantCulture, $"\\x{part:X2}");
            name = name[length..];
        }

        return text.ToString();
    }

    public static byte[] ToBytes(string text)
    {
        if (!HasBytes(text)) return Encoding.UTF8.GetBytes(text);
        var bytes = new List<byte>(text.Length);
        var from = 0;
        foreach (var word in Word().EnumerateMatches(text))
        {
            bytes.AddRange(Encoding.UTF8.GetBytes(text[from..word.Index]));
            bytes.Add(byte.Parse(text.AsSpan(word.Index + 2, 2), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
            from = word.Index + word.Length;
        }

        bytes.AddRange(Encoding.UTF8.GetBytes(text[from..]));
        return [.. bytes];
    }

    /// <summary>Does the text stand for a name that is written otherwise on the disk?</summary>
    public static bool HasBytes(string text) => text.Contains("\\x", StringComparison.Ordinal) && Word().IsMatch(text);

    /// <summary>The name with one character for each such byte, as a pattern sees it.</summary>
    public static string ForPatterns(string text) => HasBytes(text) ? Word().Replace(text, AnyByte) : text;

    /// <summary>The text for a name that is meant literally, such as a path of .NET.</summary>
    internal static string Escape(string name) => HasBytes(name) ? ToText(Encoding.UTF8.GetBytes(name)) : name;

    /// <summary>The same name without needless escapes, which could hide a dot or a slash from a check.</summary>
    internal static string Canonical(string text) => HasBytes(text) ? ToText(ToBytes(text)) : text;

    private static bool IsWord(ReadOnlySpan<byte> at) => at.Length >= 4 && at[1] == 'x' && IsHex(at[2]) && IsHex(at[3]);

    private static bool IsHex(byte digit) => char.IsAsciiHexDigitUpper((char)digit);

    [GeneratedRegex(@"\\x[0-9A-F]{2}", RegexOptions.CultureInvariant)]
    private static partial Regex Word();
}
