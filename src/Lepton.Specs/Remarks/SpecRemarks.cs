using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Notes on a valid spec that would otherwise do something else than its author expects.</summary>
internal static partial class SpecRemarks
{
    public static ImmutableArray<SpecNote> Of(JobDocument document, SpecTree tree, ImmutableArray<string> overrides)
    {
        var notes = new NoteList(tree);
        RunRemarks.Add(document, notes);
        Work(document, SpecPath.Root, tree, notes);
        for (var i = 0; i < (document.Tasks?.Count ?? 0) && !notes.Full; i++)
        {
            var at = SpecPath.Root.Field("tasks").Item(i);
            Work(document.Tasks![i], at, tree, notes);
            foreach (var change in overrides.IsDefault ? [] : overrides)
            {
                Shadowed(change.Split('=')[0].TrimEnd('+'), document.Tasks[i].Name, at, tree, notes);
            }
        }

        return notes.ToImmutable();
    }

    private static void Work(WorkDocument work, SpecPath at, SpecTree tree, NoteList notes)
    {
        var memory = at.Field("resources").Field("memory");
        if (tree.TextOf(memory) is { } text && SizeText.LooksDecimal(text) && SizeText.TryParse(text, out var bytes))
        {
            notes.Add(memory, $"{Words.Shown(text)} is read as {SizeText.Format(bytes)}, as Slurm and Docker read it.");
        }

        foreach (var (i, role) in (work.Gang?.Roles ?? []).Index())
        {
            var own = at.Field("gang").Field("roles").Item(i);
            Work(new TaskDocument { Run = role.Run }, own, tree, notes);
            if (role.Count > 1 || work.Gang!.SharedWorld == true) LauncherRemarks.Add(role.Run, own, notes);
        }

        if (work.Gang is { Members: > 1, Mpi: not true }) LauncherRemarks.Add(work.Run, at, notes);
        if (work.Run is not { } run) return;
        var program = at.Field("run").Field(run.Script is null ? "command" : "script");
        if (ScriptForSh(run) is { } script && BashWords.In(script) is { } word)
        {
            notes.Add(program, $"sh may not know '{word}', and then continues without it.", "Use bash.");
        }

        if (work.Gang is { Mpi: not true }) Mpi(run.Script ?? string.Join(' ', run.Command ?? []), program, notes);
    }

    /// <summary>The script of a spec that names sh itself. Lepton then does not choose bash.</summary>
    private static string? ScriptForSh(RunDocument run) => run switch
    {
        { Script: { } script } when IsSh(run.Interpreter?.ToArray() ?? ShellText.InterpreterOf(script)) => script,
        { Command: [not "/bin/sh" and var shell, "-c", var script, ..] } when IsSh([shell]) => script,
        _ => null,
    };

    private static bool IsSh(string[]? words) => words?.Any(word => Path.GetFileName(word) is "sh" or "dash") == true;

    private static void Mpi(string program, SpecPath at, NoteList notes)
    {
        const string How = "Set gang.mpi: true, and start the program with mpirun.";
        var hasLauncher = Launcher().IsMatch(program);
        if (hasLauncher && !program.Contains("RANK", StringComparison.Ordinal))
        {
            notes.Add(at, "every member would start an MPI job of its own.", How);
        }
        else if (!hasLauncher && MpiWord().IsMatch(program))
        {
            notes.Add(at, "without a launcher, each member of an MPI program runs alone, as rank 0 of 1.", How);
        }
    }

    /// <summary>A change at the top level does not reach a task that has a value of its own.</summary>
    private static void Shadowed(string path, string task, SpecPath at, SpecTree tree, NoteList notes)
    {
        var own = path.Split('.').Aggregate(at, (parent, name) => parent.Field(name));
        if (path == "name" || !tree.Holds(own)) return;
        notes.Add(own, $"this value wins over --set {path}.", $"Use --set tasks.{task}.{path}.");
    }

    [GeneratedRegex(@"\b(mpirun|mpiexec|horovodrun)\b")]
    private static partial Regex Launcher();

    [GeneratedRegex("(?<![a-z])mpi(4py)?(?![a-z])", RegexOptions.IgnoreCase)]
    private static partial Regex MpiWord();
}
