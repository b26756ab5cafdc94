using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>
/// Finds what bash understands and <c>/bin/sh</c> may not. Debian's sh prints "source: not found" and goes on, so the
/// task would succeed without its set-up.
/// </summary>
internal static partial class BashWords
{
    /// <summary>The sh of BusyBox knows <c>source</c> and most of the others.</summary>
    private const string BashOrFail = "command -v bash >/dev/null && exec bash \"$@\"; "
        + "command -v source >/dev/null && exec /bin/sh \"$@\"; "
        + "echo 'bash: not found. This script needs it' >&2; exit 127";

    /// <summary>The first such word of a script; null: it has none.</summary>
    public static string? In(string script) => Word().Match(script) is { Success: true } found
        ? found.Groups["word"].Value
        : null;

    /// <summary>Lets bash run a script for the default shell that needs it.</summary>
    public static ImmutableArray<string> WithShell(ImmutableArray<string> command) =>
        command is ["/bin/sh", "-c", var script] && ShellText.InterpreterOf(script) is null && In(script) is not null
            ? ["/bin/sh", "-c", BashOrFail, "sh", "-c", script]
            : command;

    [GeneratedRegex(
        @"(^|[;&|({]|\b(then|else|do|if|elif|while))[ \t]*(?<word>source|\[\[|pushd|declare|shopt|mapfile)[ \t]"
        + @"|-[a-z]*o[ \t]+(?<word>pipefail)|[ \t](?<word>&>|<<<|<\()",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Word();
}
