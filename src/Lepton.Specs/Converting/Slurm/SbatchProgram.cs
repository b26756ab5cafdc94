using System.Globalization;

namespace Lepton.Specs;

/// <summary>Makes a batch script the program of a spec. Its commands stay, so a shell expands them only once.</summary>
internal sealed class SbatchProgram(SbatchOptions options, SlurmAllocation allocation, Draft draft, Ledger ledger)
{
    /// <summary>A script continues after a failed command, and would succeed without the jobs it submits.</summary>
    private const string NoSbatch = """sbatch() { echo "sbatch: Lepton has no such command." >&2; kill -KILL $$; }""";

    public void Convert(
        ForeignScript script, SlurmCommands commands, SlurmVariables variables, IReadOnlyList<string> arguments)
    {
        var interpreter = ShellText.InterpreterOf(options.Script.Text) ?? ["/bin/bash"];
        var isShell = interpreter.Any(word => ShellText.IsShell(word) && Path.GetFileName(word) != "fish");
        commands.Report();
        if (arguments.Count == 0) commands.ReportArguments(isShell);
        var environment = Environment(commands, variables);
        new SlurmSurroundings(script, draft, ledger).Report(isShell);

        // A file that the script calls may hold the srun of its tasks.
        var needsSrun = allocation.Tasks > 1 && !commands.CallsMpi && !draft.Has("run.image");
        var callsSlurm = allocation.IsGang || needsSrun || commands.NeedsInterpreter || draft.Has("preemption.requeue");
        List<string> before = callsSlurm ? ["lepton-sbatch"] : [];
        var words = string.Concat(arguments.Select(argument => $" {ShellQuotes.Word(argument)}"));
        var command = isShell ? "\"$@\"" : $"\"$@\"{words}";
        var withFiles = new SlurmOutput(options, draft, ledger).Convert(command);
        var isWrapped = withFiles is not null || !isShell;
        if (isWrapped)
        {
            var wrapper = string.Join('\n', [.. environment, .. withFiles ?? [$"exec {command}"]]);
            before.AddRange([withFiles is null ? "/bin/sh" : "/bin/bash", "-c", wrapper, "sh"]);
        }

        if (before.Count > 0) draft.Set("run.interpreter", Draft.Texts([.. before, .. interpreter]));
        var prelude = isWrapped ? [] : environment;
        // The profile of a login shell may replace the PATH.
        var isLogin = interpreter.Any(word => word is "--login" || (word is ['-', not '-', ..] && word.Contains('l')));
        if (callsSlurm && isLogin) prelude.Add("PATH=\"$LEPTON_SLURM_DIR:$PATH\"");
        if (commands.Submits) prelude.Add(NoSbatch);
        if (arguments.Count > 0) prelude.Add($"set --{words}");
        var lines = script.Text.Split('\n').Where((_, i) => !options.DirectiveLines.Contains(i + 1));
        draft.Set("run.script", ForeignScript.WithPrelude(string.Join('\n', lines), isShell ? prelude : []));
    }

    /// <summary>The lines that set Slurm's variables, and enter the script's folder.</summary>
    private List<string> Environment(SlurmCommands commands, SlurmVariables variables)
    {
        var lines = new ForeignVariables(draft, ledger, variables.ValueOf)
            .Provide(options.Script, SlurmVariables.Name(), variables.Always());
        if (commands.CallsSrun && allocation.Merged > 1 && !draft.Has("run.env.OMP_NUM_THREADS"))
        {
            var threads = Math.Max(1, allocation.Cpus / allocation.Merged);
            draft.SetIn("run.env", "OMP_NUM_THREADS", threads.ToString(CultureInfo.InvariantCulture));
        }

        if (options["chdir"] is not { Text: [not '/', ..] } folder) return lines;
        lines.Add($"cd -- {ShellQuotes.Word(folder.Text)} || exit");
        if (SlurmOutput.IsInside(folder.Text)) ledger.Carried(folder);
        else ledger.Dropped(folder, "Only the spec's folder is copied. Remove it, and save the spec in that folder.");
        return lines;
    }
}
