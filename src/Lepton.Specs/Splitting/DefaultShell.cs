using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Runs a script that names no interpreter. It stops at the first failure, also in a pipeline.</summary>
internal static partial class DefaultShell
{
    private const string Sh = "/bin/sh";

    /// <summary>The sh of BusyBox knows <c>source</c> and most other words of bash.</summary>
    private const string BashOrFail = "command -v bash >/dev/null && exec bash \"$@\"; "
        + "command -v source >/dev/null && exec /bin/sh \"$@\"; "
        + "echo 'bash: not found. This script needs it' >&2; exit 127";

    /// <summary>The dash of Debian 12 and Ubuntu 24.04 has no pipefail. Bash stands in, with dash's echo.</summary>
    private const string PipefailOrFail = "command set -o pipefail 2>/dev/null && exec /bin/sh \"$@\"; "
        + "command -v bash >/dev/null && exec bash +B -O xpg_echo -O inherit_errexit \"$@\"; "
        + "echo 'bash: not found. A script with a pipe needs it, or #!/bin/sh as its first line' >&2; exit 127";

    /// <summary>What stands before the script in a document.</summary>
    public static ImmutableArray<string> Words { get; } = [Sh, "-eo", "pipefail", "-c"];

    /// <summary>Chooses a shell that knows the script's words and options. Other commands stay as they are.</summary>
    public static ImmutableArray<string> Resolve(ImmutableArray<string> command) => command switch
    {
        [Sh, .. var options, var script] when options is ["-c"] or ["-eo", "pipefail", "-c"]
            && ShellText.InterpreterOf(script) is null && BashWords.In(script) is not null =>
            [Sh, "-c", BashOrFail, "sh", .. command[1..]],
        [Sh, "-eo", "pipefail", "-c", var script] => Pipe().IsMatch(script)
            ? [Sh, "-c", PipefailOrFail, "sh", .. command[1..]]
            : [Sh, "-o", "errexit", "-c", script],
        _ => command,
    };

    /// <summary>
    /// Gives a spec that was read from the text of a stored one the rules with which that was accepted. Up to 0.6.0, a
    /// script continued after a failed command, and its text does not say so.
    /// </summary>
    public static JobSpec AsAccepted(JobSpec read, JobSpec stored) => stored.Templates().Any(StopsAtFailure)
        ? read
        : read with { Groups = [.. read.Groups.Select(step => step with { Template = Continuing(step.Template) })] };

    private static bool StopsAtFailure(TaskTemplate task) =>
        task.Setup is { ChecksPipes: true } || !Continuing(task.Command).SequenceEqual(task.Command);

    private static TaskTemplate Continuing(TaskTemplate task) => task with
    {
        Command = Continuing(task.Command),
        Setup = Continuing(task.Setup),
        Gang = task.Gang is not { } gang ? null : gang with
        {
            Roles =
            [
                .. gang.Roles.Select(role =>
                    role with { Command = Continuing(role.Command), Setup = Continuing(role.Setup) }),
            ],
        },
    };

    private static TaskSetup? Continuing(TaskSetup? setup) => setup is null ? null : setup with { ChecksPipes = false };

    private static ImmutableArray<string> Continuing(ImmutableArray<string> command) => command switch
    {
        [Sh, "-o", "errexit", .. var rest] => [Sh, .. rest],
        [Sh, "-c", PipefailOrFail, _, "-eo", "pipefail", .. var rest] => [Sh, .. rest],
        [Sh, "-c", BashOrFail, _, "-eo", "pipefail", .. var rest] => [.. command[..4], .. rest],
        _ => command,
    };

    [GeneratedRegex(@"(?<!\|)\|(?!\|)")]
    private static partial Regex Pipe();
}
