using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>
/// Finds what bash understands and <c>/bin/sh</c> may not. Debian's sh prints "source: not found", and the task lacks
/// its set-up.
/// </summary>
internal static partial class BashWords
{
    /// <summary>The first such word of a script; null: it has none.</summary>
    public static string? In(string script) => Word().Match(script) is { Success: true } found
        ? found.Groups["word"].Value
        : null;

    [GeneratedRegex(
        @"(^|[;&|({]|\b(then|else|do|if|elif|while))[ \t]*(?<word>source|\[\[|pushd|declare|shopt|mapfile)[ \t]"
        + @"|-[a-z]*o[ \t]+(?<word>pipefail)|[ \t](?<word>&>|<<<|<\()",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Word();
}
