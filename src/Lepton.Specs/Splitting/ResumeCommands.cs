using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Makes sure that <c>checkpoint.resumeArgs</c>, which follow the command, reach the program.</summary>
internal static partial class ResumeCommands
{
    /// <summary>A shell takes the first word after its script as $0. A single command gets "$@" at its end.</summary>
    public static ImmutableArray<string> Of(ImmutableArray<string> command, WorkDocument work) =>
        work.Checkpoint?.ResumeArgs is null || InlineScript(command) is not { } script
            ? command
            : [.. command[..^1], IsOneCommand(script) ? $"{script.TrimEnd()} \"$@\"" : script, "sh"];

    public static void Check(PlannedTask task, SplitScope scope)
    {
        if (task.Work.Checkpoint?.ResumeArgs is null) return;
        var at = task.Path.Field("checkpoint").Field("resumeArgs");
        if (task.Work.Checkpoint is { Folder: null, Path: null, Every: null })
        {
            scope.Add(at, "needs the folder in which the program saves.", "Set checkpoint.folder.");
        }
        else if (task.Programs.Any(one => one.Work.Run is { UsesEntryPoint: true, EntryPointArgs: null or [] }))
        {
            scope.Add(at, "would replace the image's default arguments.", "Set run.args or run.command.");
        }
        else if (task.Programs.All(one => one.Work.Run is { } run && DropsArguments(run)))
        {
            scope.Add(at, "the script does not read its arguments.", "Write \"$@\" after the program that resumes.");
        }
    }

    private static bool DropsArguments(RunDocument run)
    {
        if (run is { Interpreter: { } words, Script: { } file })
        {
            return ShellText.IsShell(words.LastOrDefault(word => word is not (['-', ..] or "pipefail")) ?? "")
                && !ShellText.ReadsArguments(file);
        }

        return (run.Script ?? InlineScript([.. run.Command ?? run.EntryPointArgs ?? []])) is { } script
            && ShellText.IsForShell(script) && !ShellText.ReadsArguments(script) && !IsOneCommand(script);
    }

    private static string? InlineScript(ImmutableArray<string> command) =>
        command is [.. var before, ['-', not '-', ..] flags, var script] && flags.Contains('c')
        && before.Any(ShellText.IsShell) && !before.Any(word => word.EndsWith(".sh", StringComparison.Ordinal))
            ? script
            : null;

    private static bool IsOneCommand(string script) =>
        !ShellText.ReadsArguments(script) && !Operator().IsMatch(script.Trim());

    [GeneratedRegex(@"[;|#]|(?<!>)&|(?<!\\)\n|\A\(")]
    private static partial Regex Operator();
}
