using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Finds the commands of Slurm in a batch script, and reports those that do not work as before.</summary>
internal sealed partial class SlurmCommands(ForeignScript script, Ledger ledger)
{
    /// <summary>The definition of a shell function, up to its closing brace.</summary>
    private const string Function =
        @"(?>[ \t]*)(?:function +[\w:-]+(?: *\(\))?|[\w:-]+ *\(\))\s*\{(?s:.*?)(?:[\n;](?>[ \t]*)\}|\z)";

    public bool CallsSrun => script.Find(Provided()).Any(call => call.Value == "srun");

    public bool Requeues => script.Find(Provided()).Any(call => call.Groups[1].Success);

    public bool CallsMpi => script.Calls(OtherCommand()).Any(call => call.Value is "mpirun" or "mpiexec");

    public bool Submits => script.Calls(OtherCommand()).Any(call => call.Value == "sbatch");

    /// <summary>True if the script calls a command that the interpreter lepton-sbatch provides.</summary>
    public bool NeedsInterpreter => script.Find(Provided()).Any();

    public void Report()
    {
        foreach (var call in script.Find(Provided()).DistinctBy(call => call.Value))
        {
            var what = call.Value == "srun"
                ? "The log names the options that have no effect, and MPI gets no ranks from it."
                : "`show hostnames` prints addresses, and `requeue` starts another attempt.";
            ledger.Note(script.LineOf(call), isDropped: false, call.Value, $"lepton-sbatch provides it. {what}");
        }

        foreach (var option in CallsSrun ? script.Find(StepOption()) : [])
        {
            var advice = option.Value switch
            {
                "--mpi" => "Each task would run alone. See MPI in gang-rules.md.",
                "--multi-prog" or "--het-group" => "srun refuses it. Call srun for each command, with & and wait.",
                "--container-mounts" => "Use `volumes`, `inputs` or `files`.",
                _ => "srun starts no container. Name the image in `run.image`.",
            };
            ledger.Note(script.LineOf(option), isDropped: true, $"srun {option.Value}", advice);
        }

        foreach (var command in script.Calls(OtherCommand()))
        {
            var advice = command.Value switch
            {
                "module" or "ml" =>
                    "It needs the modules on the nodes, and a login shell: #!/bin/bash -l. Or use setup.",
                "mpirun" or "mpiexec" => "It gets no hosts from Slurm. See MPI in gang-rules.md.",
                "sbatch" => "The job will fail here. Make the jobs steps of a `kind: Job`, or use `after`.",
                "conda" => "The node needs this environment. Or use `setup: environment.yml`, and remove the line.",
                "/srun" => "Call srun without a path.",
                _ => "This command of Slurm stays in the script, and will fail. Remove it.",
            };
            ledger.Note(script.LineOf(command), isDropped: true, command.Value, advice);
        }

        MachineCommands.Report(script, ledger);
    }

    /// <summary>Reports where a script that gets no arguments reads them.</summary>
    public void ReportArguments(bool isShell)
    {
        if (script.Calls(SetsArguments()).Any()) return;
        foreach (var argument in script.Find(isShell ? Argument() : ArgumentOfProgram()))
        {
            if (!argument.Groups[1].Success) continue;
            ledger.Note(
                script.LineOf(argument), isDropped: true, argument.Groups[1].Value,
                "The script gets no arguments. Give them as to sbatch: `lepton convert FILE -- ARGUMENTS`.");
        }
    }

    [GeneratedRegex(@"(?<![\w.-])(?:srun|scontrol(?= +show +hostname| +(requeue)\b))(?![\w./-])")]
    private static partial Regex Provided();

    [GeneratedRegex(@"(?<![\w-])--(?:container(?:-image|-mounts)?|multi-prog|het-group|mpi(?![= ]none))(?![\w-])")]
    private static partial Regex StepOption();

    /// <summary>
    /// A function has arguments of its own, so it matches as a whole and without the group. Single quotes may hold a
    /// program of awk.
    /// </summary>
    [GeneratedRegex(
        $@"^(?:{Function}|(?:[^'\n]|'[^'\n]*')*?(?<!\\)(\$[1-9@*#]|\$\{{(?:[1-9@*][^}}\n]{{0,40}}|!?#)\}}"
        + @"|\b(?:getopts|BASH_ARGV)\b|\bfor +\w+(?=[ ;\n]+do\b)))",
        RegexOptions.Multiline)]
    private static partial Regex Argument();

    [GeneratedRegex(@"\b(argv|ARGV|ARGS|parse_args|parse_known_args|commandArgs)\b")]
    private static partial Regex ArgumentOfProgram();

    [GeneratedRegex(@"^set -- (?![^\n]*\$)", RegexOptions.Multiline)]
    private static partial Regex SetsArguments();

    [GeneratedRegex(
        @"(?:/srun|(?<![\w.-])(?:sbatch|scontrol(?! +show +hostname| +requeue\b)|squeue|scancel|sacct|sbcast|sinfo"
        + @"|salloc|sstat|seff|mpirun|mpiexec|conda(?= +activate\b)"
        + @"|(?:module|ml)(?= +(?:load|add|purge|use|swap|unload|restore)\b)))(?![\w./-])")]
    private static partial Regex OtherCommand();
}
