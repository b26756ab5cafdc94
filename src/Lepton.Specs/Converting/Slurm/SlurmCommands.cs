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

    public bool CallsMpi => script.Find(OtherCommand()).Any(call => call.Value is "mpirun" or "mpiexec");

    /// <summary>True if the script calls a command that the interpreter lepton-sbatch provides.</summary>
    public bool NeedsInterpreter => script.Find(Provided()).Any();

    public void Report(bool isShell)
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
                "--mpi" => "Each task would run alone. See MPI in job-gangs.md.",
                "--multi-prog" or "--het-group" => "srun refuses it. Call srun for each command, with & and wait.",
                "--container-mounts" => "Use `volumes`, `inputs` or `files`.",
                _ => "srun starts no container. Name the image in `run.image`.",
            };
            ledger.Note(script.LineOf(option), isDropped: true, $"srun {option.Value}", advice);
        }

        foreach (var command in script.Find(OtherCommand()))
        {
            var advice = command.Value switch
            {
                "module" => "It needs the modules on the nodes, and a login shell: #!/bin/bash -l. Or use setup.",
                "mpirun" or "mpiexec" => "It gets no hosts from Slurm. See MPI in job-gangs.md.",
                "/srun" => "Call srun without a path.",
                _ => "This command of Slurm stays in the script, and will fail. Remove it.",
            };
            ledger.Note(script.LineOf(command), isDropped: true, command.Value, advice);
        }

        foreach (var argument in isShell ? script.Find(Argument()).Where(match => match.Groups[1].Success) : [])
        {
            ledger.Note(
                script.LineOf(argument), isDropped: true, argument.Groups[1].Value,
                "A script gets no arguments. Use a variable of `run.env`, or begin with `set -- ARGUMENTS`.");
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
        $@"^(?:{Function}|(?:[^'\n]|'[^'\n]*')*?(?<!\\)(\$[1-9@*]|\$\{{[1-9@*][^}}\n]{{0,40}}\}}))",
        RegexOptions.Multiline)]
    private static partial Regex Argument();

    [GeneratedRegex(
        @"(?:/srun|(?<![\w.-])(?:sbatch|scontrol(?! +show +hostname| +requeue\b)|squeue|scancel|sacct|sbcast|sinfo"
        + "|salloc|sstat|seff|mpirun|mpiexec"
        + @"|module(?= +(?:load|add|purge|use|swap|unload|restore)\b)))(?![\w./-])")]
    private static partial Regex OtherCommand();
}
