using System.Globalization;
using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>
/// What is right by the rules of a spec, and most likely a slip all the same: variables that no shell reads, quotes of a word processor, words for nothing.
/// </summary>
internal static partial class RunRemarks
{
    /// <summary>Variables that people expect to be there; any other word behind a dollar may be a password.</summary>
    private static readonly string[] s_usual =
        ["HOME", "PATH", "PWD", "USER", "TMPDIR", "LD_LIBRARY_PATH", "PYTHONPATH", "CUDA_VISIBLE_DEVICES", VariableNames.CheckpointFolder, VariableNames.RestoreFolder];

    public static void Add(JobDocument document, NoteList notes)
    {
        var shared = (document.Run?.Env ?? []).Select(e => e.Name).Concat(s_usual).ToHashSet(StringComparer.Ordinal);
        Check(document.Run, SpecPath.Root.Field("run"), shared, notes);
        for (var i = 0; i < (document.Tasks?.Count ?? 0) && !notes.Full; i++)
        {
            var run = document.Tasks![i].Run;
            Check(run, SpecPath.Root.Field("tasks").Item(i).Field("run"), [.. shared, .. (run?.Env ?? []).Select(e => e.Name)], notes);
        }
    }

    private static void Check(RunDocument? run, SpecPath path, HashSet<string> variables, NoteList notes)
    {
        if (run is null) return;
        Program(run, path, notes);
        var inShell = false;
        for (var i = 0; i < (run.Command?.Count ?? 0) && !notes.Full; i++)
        {
            var (argument, at) = (run.Command![i], path.Field("command").Item(i));
            Typographic(argument, at, notes);
            if (notes.IsNull(at)) Null(argument, at, notes);
            if (!inShell && VariableIn(argument, variables) is { } variable)
                notes.Add(
                    at, $"{variable} stays text: no shell reads it.",
                    "Put the command under run.script, which a shell reads.");
            // What a shell is given is a program, with variables of its own.
            inShell |= ShellText.IsShell(argument);
        }

        if (run.Script is { } script) Typographic(script, path.Field("script"), notes);
        foreach (var (name, value) in run.Env ?? [])
        {
            if (notes.Full) return;
            var at = path.Field("env").Field(name);
            Typographic(value, at, notes);
            if (notes.IsNull(at)) Null(value, at, notes);
            if (name is VariableNames.CheckpointFolder or VariableNames.RestoreFolder) Replaced(name, value, at, notes);
            if (VariableIn(value, variables) is { } variable)
                notes.Add(
                    at, $"{variable} stays text: no shell reads it.",
                    $"Set it under run.script: export {name}=\"{Words.Shown(value)}\".");
        }
    }

    /// <summary>A whole command line in place of the program, and a file in place of a script.</summary>
    private static void Program(RunDocument run, SpecPath path, NoteList notes)
    {
        if (run.Command is [var program, ..] && program.Contains(' ', StringComparison.Ordinal) && !program.Contains('/', StringComparison.Ordinal))
            notes.Add(
                path.Field("command").Item(0), "the program to run has this whole name, with its spaces.",
                $"Write `command: {Words.Shown(program)}` without a list, so that a shell reads it.");
        if (run is { Script: { } script, Interpreter: null } && FileNameRegex().IsMatch(script.Trim()))
            notes.Add(
                path.Field("script"), $"a shell looks for {Words.Shown(script.Trim())} among its programs.",
                $"Use `files: .` and `script: ./{Words.Shown(script.Trim())}`.");
    }

    /// <summary>The first known variable in a text, as a shell writes it.</summary>
    private static string? VariableIn(string text, HashSet<string> known)
    {
        if (!text.Contains('$', StringComparison.Ordinal)) return null;
        foreach (Match found in VariableRegex().Matches(text))
        {
            var name = found.Groups["name"].Value;
            if (known.Contains(name) || name.StartsWith(VariableNames.OwnPrefix, StringComparison.Ordinal)) return found.Value;
        }

        return null;
    }

    private static void Replaced(string name, string value, SpecPath at, NoteList notes)
    {
        if (value.Contains("${checkpoint}", StringComparison.Ordinal)) return;
        notes.Add(
            at,
            name == VariableNames.CheckpointFolder
                ? $"the task gets this value; only what it writes into the folder {VariableNames.OwnCheckpointFolder} is kept for its next attempt."
                : $"the task gets this value; the checkpoint that it can begin from is in the folder {VariableNames.OwnRestoreFolder}.");
    }

    private static void Null(string word, SpecPath at, NoteList notes) =>
        notes.Add(at, $"{word} is passed on as that word.", "Leave it out, or use \"\" for an empty text.");

    /// <summary>What a word processor makes of quotes and hyphens at the beginning of a word; an apostrophe within one is left alone.</summary>
    private static void Typographic(string text, SpecPath at, NoteList notes)
    {
        if (text.FirstOrDefault(c => ForeignText.IsFalseBlank(c) || c is '\u200b' or '\ufeff') is > '\0' and var blank)
        {
            var code = string.Create(CultureInfo.InvariantCulture, $"U+{(int)blank:X4}");
            notes.Add(
                at, $"holds {code}, a non-breaking space or the like, which programs take for a letter.",
                "Remove it, or type a space.");
        }

        if (TypographicRegex().Match(text) is not { Success: true } found) return;
        var rest = found.Groups["rest"].Value;
        var isQuote = found.Groups["quote"].Success;
        var meant = isQuote ? $"\"{Words.Shown(rest)}\"" : $"{(rest.Length > 1 && char.IsLetter(rest[0]) ? "--" : "-")}{Words.Shown(rest)}";
        notes.Add(
            at,
            string.Create(CultureInfo.InvariantCulture, $"holds U+{(int)found.Value[0]:X4}, a typographic {(isQuote ? "quote" : "dash")}, which programs take for a letter."),
            $"Did you mean '{meant}'?");
    }

    [GeneratedRegex(@"(?<![^\s=(,\[])((?<quote>[\u201c-\u201f\u2018\u201a\u201b\u00ab])|[\u2010-\u2015\u2212]+)(?<rest>[^\s\u2018-\u201f\u00bb]+)", RegexOptions.ExplicitCapture)]
    private static partial Regex TypographicRegex();

    [GeneratedRegex(@"\A[A-Za-z0-9_-]+\.(sh|bash|py|R|jl)\z")]
    private static partial Regex FileNameRegex();

    [GeneratedRegex(@"(?<!\$)\$(?<name>[A-Za-z_][A-Za-z0-9_]*)", RegexOptions.ExplicitCapture)]
    private static partial Regex VariableRegex();
}
