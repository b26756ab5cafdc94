using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Programs written for a shell: how they are run, and which variables are their own.</summary>
internal static partial class ShellText
{
    private const string Usual = "/bin/sh";

    private static readonly string[] s_shells = ["sh", "bash", "dash", "zsh", "ksh", "ash", "fish"];

    public static bool IsShell(string program) => s_shells.Contains(program[(program.LastIndexOf('/') + 1)..]);

    public static bool ReadsArguments(string script) => ArgumentRegex().IsMatch(script);

    /// <summary>Braces are the shell's: no placeholder is looked for.</summary>
    public static ImmutableArray<string> CommandOf(string script) =>
        [.. TaskShellOf(script), script.Replace("${", "$${", StringComparison.Ordinal)];

    /// <summary>The shell that a program names, or the usual one, up to <c>-c</c>.</summary>
    public static ImmutableArray<string> ShellOf(string program) =>
        [.. IsForShell(program) ? InterpreterOf(program) ?? [Usual] : [Usual], "-c"];

    /// <summary>As <see cref="ShellOf"/>, for a program whose exit code is the outcome of its task.</summary>
    public static ImmutableArray<string> TaskShellOf(string program) =>
        InterpreterOf(program) is null ? DefaultShell.Words : ShellOf(program);

    /// <summary>Its first line names no other language.</summary>
    public static bool IsForShell(string program) => InterpreterOf(program) is not { } words || words.Any(IsShell);

    /// <summary>
    /// A command that is given more arguments. A program for a shell has them as <c>$1</c> and so on; where it reads none of
    /// these, they follow its last word, as with any other program.
    /// </summary>
    /// <param name="hasFile">Its last argument, a script, is only known on the node: they follow that.</param>
    public static ImmutableArray<string> WithArguments(ImmutableArray<string> command, bool hasFile, string one, string other)
    {
        const string Name = "compare";
        if (hasFile) return [Usual, "-c", "one=$1 other=$2; shift 2; exec \"$@\" \"$one\" \"$other\"", Name, one, other, .. command];
        if (command is not [.. var shell, "-c", var program] || !shell.Any(IsShell)) return [.. command, one, other];
        return [.. shell, "-c", ArgumentRegex().IsMatch(program) ? program : $"{program.TrimEnd()} \"$@\"", Name, one, other];
    }

    /// <summary>
    /// A command that is one text: what only a placeholder can be is filled in, and all other braces are the shell's.
    /// </summary>
    public static string WithPlaceholders(string program)
    {
        var own = VariablesOf(program);
        return BraceRegex().Replace(program, found =>
        {
            var name = found.Groups["name"].Value;
            var isOurs = name is "index" or "input" or "checkpoint" ? !own.Contains(name)
                : name.StartsWith(VolumesOf.Placeholder, StringComparison.Ordinal) ? true
                : name.Split('.') is ["grid" or "outputs" or "inputs", _, ..];
            return isOurs || found.Value.StartsWith("$$", StringComparison.Ordinal) ? found.Value : "$" + found.Value;
        });
    }

    /// <summary>What a first line such as <c>#!/usr/bin/env bash</c> names; null where there is none.</summary>
    public static string[]? InterpreterOf(string script) => script.StartsWith("#!", StringComparison.Ordinal)
        ? script[2..].Split('\n')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        : null;

    /// <summary>
    /// Variables that a program gives a value of its own: there <c>${name}</c> is meant for the shell. <c>index=${index}</c> takes the placeholder's, and
    /// means it from then on.
    /// </summary>
    public static HashSet<string> VariablesOf(string program)
    {
        var (own, taken) = (new HashSet<string>(StringComparer.Ordinal), new HashSet<string>(StringComparer.Ordinal));
        foreach (Match found in AssignmentRegex().Matches(program))
        {
            var name = found.Groups["name"].Value;
            var takes = found.Groups["value"].Value.TrimStart('"', '\'').StartsWith($"${{{name}}}", StringComparison.Ordinal);
            (takes ? taken : own).Add(name);
        }

        own.ExceptWith(taken);
        return own;
    }

    [GeneratedRegex(@"\$\{?[1-9@*#]|\bshift\b")]
    private static partial Regex ArgumentRegex();

    [GeneratedRegex(@"\$\$\{|\$\{(?<name>[^}$]*)", RegexOptions.ExplicitCapture)]
    private static partial Regex BraceRegex();

    [GeneratedRegex(@"\bfor\s+(\(\(\s*)?(?<name>[A-Za-z_][A-Za-z0-9_]*)|\bread\s+(-[a-z]+\s+)*(?<name>[A-Za-z_][A-Za-z0-9_]*)|(?<![\w$.{-])(?<name>[A-Za-z_][A-Za-z0-9_]*)=(?<value>\S*)", RegexOptions.ExplicitCapture)]
    private static partial Regex AssignmentRegex();
}
