using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Rewrites the calls of srun and scontrol in a batch script, and reports Slurm's other commands.</summary>
internal sealed partial class SlurmCommands(ForeignScript script, Ledger ledger)
{
    private const string Gap = @"(?:[ \t]|\\\n)+";

    private const string Value = """(?>"[^"\n]*"|'[^'\n]*'|\$\(\([^()\n]*\)\)|\$\([^()\n]*\)|[^\s"'\\;|&()`])+""";

    /// <summary>The options of srun that take no value, or take it only after an equals sign.</summary>
    private const string Flag = "--(?:label|unbuffered|exclusive|overlap|exact|pty|verbose|quiet|overcommit|no-kill"
        + "|oversubscribe|kill-on-bad-exit|preserve-env|multi-prog|contiguous|spread-job|propagate|whole|immediate"
        + "|no-container-[a-z-]+|container-(?:writable|remap-root|mount-home))|-[luvQOkKsEXZI]+[0-9]?";

    /// <summary>A variable whose name says that it holds options.</summary>
    private const string Options = @"""?\$\{?(?i:\w*srun\w*)(?:\[@\])?\}?""?";

    private const string Option = $"(?>(?:{Flag}|{Options})(?=\\s)|--[a-z_-]+=(?>{Value})?"
        + $"|(?:--[a-z_-]+|-[A-Za-z]){Gap}(?>{Value})|-[A-Za-z](?>{Value}))";

    /// <summary>What may precede a command in its line.</summary>
    private const string Start =
        @"(?<=(?:^|[;&|(`{]|\b(?:then|do|else|if|time|exec|nohup)[ ]|\w=\S{0,200}[ ])[ \t]{0,80})";

    /// <summary>The definition of a shell function, up to its closing brace.</summary>
    private const string Function =
        @"(?>[ \t]*)(?:function +[\w:-]+(?: *\(\))?|[\w:-]+ *\(\))\s*\{(?s:.*?)(?:[\n;](?>[ \t]*)\}|\z)";

    /// <summary>True if a call of srun starts all tasks of the job, and not one step of one task.</summary>
    public bool StartsTasks => script.Find(Call())
        .Any(call => call.Groups["srun"].Success && !OneTask().IsMatch(call.Groups["options"].Value));

    /// <summary>The script in which each changed line keeps its number, and the script as it runs.</summary>
    public (ForeignScript Remaining, string Text) Rewrite(bool isGang)
    {
        var text = Call().Replace(script.Text, call => script.IsComment(call) ? call.Value : Replaced(call, isGang));
        var remaining = new ForeignScript(
            Call().Replace(script.Text, call => new string('\n', call.ValueSpan.Count('\n'))), 1);
        foreach (var command in remaining.Find(OtherCommand()))
        {
            var advice = command.Value switch
            {
                "module" => "It needs the modules on the nodes, and a login shell: #!/bin/bash -l. Or use setup.",
                "mpirun" or "mpiexec" => "It gets no hosts from Slurm. See MPI in job-gangs.md.",
                _ => "This command of Slurm stays in the script, and will fail. Remove it.",
            };
            ledger.Note(remaining.LineOf(command), isDropped: true, command.Value, advice);
        }

        foreach (var argument in remaining.Find(Argument()).Where(match => match.Groups[1].Success))
        {
            ledger.Note(
                remaining.LineOf(argument), isDropped: true, argument.Groups[1].Value,
                "A script gets no arguments. Use a variable of `run.env`, or begin with `set -- ARGUMENTS`.");
        }

        return (remaining, text);
    }

    private string Replaced(Match call, bool isGang)
    {
        var line = script.LineOf(call);
        if (!call.Groups["srun"].Success)
        {
            var what = isGang ? "the addresses of the members" : "127.0.0.1";
            ledger.Note(line, isDropped: false, "scontrol show hostnames", $"The script prints {what} instead.");
            return isGang ? ForeignVariables.Addresses : "echo 127.0.0.1";
        }

        var options = Blanks().Replace(call.Groups["options"].Value, " ").Trim();
        if (call.Groups["address"].Success && OnNode().Match(options) is { Success: true } node)
        {
            ledger.Note(line, isDropped: false, "srun hostname", "The node is given by its address already.");
            return $"echo {node.Groups[1].Value}";
        }

        var who = isGang ? "Every member runs the command once." : "The task runs the command itself.";
        ledger.Note(line, isDropped: false, "srun", $"It is removed. {who}");
        if (options.Length > 0) ledger.Note(line, isDropped: true, "srun", $"Its options have no effect: {options}");
        return call.Groups["address"].Value;
    }

    [GeneratedRegex(
        $@"(?=srun|scontrol){Start}(?:(?<srun>srun)(?<options>(?>{Gap}{Option})*){Gap}"
        + @"(?<address>hostname[ ]+(?:--ip-address|-i|-I)\b)?"
        + @"|scontrol[ ]+show[ ]+hostnames?\b(?:[ =]+""?\$\{?SLURM_(?:JOB_)?NODELIST\}?""?|(?=[ ]*(?:$|[|)`>]))))",
        RegexOptions.Multiline)]
    private static partial Regex Call();

    [GeneratedRegex(@"\s(?:-n[ ]*|--ntasks[= ])1(?:\s|$)")]
    private static partial Regex OneTask();

    [GeneratedRegex($"(?:^| )(?:-w ?|--nodelist[= ])({Value})")]
    private static partial Regex OnNode();

    /// <summary>
    /// A function has arguments of its own, so it matches as a whole and without the group. Single quotes may hold a
    /// program of awk.
    /// </summary>
    [GeneratedRegex(
        $@"^(?:{Function}|(?:[^'\n]|'[^'\n]*')*?(?<!\\)(\$[1-9@*]|\$\{{[1-9@*][^}}\n]{{0,40}}\}}))",
        RegexOptions.Multiline)]
    private static partial Regex Argument();

    [GeneratedRegex(Gap)]
    private static partial Regex Blanks();

    [GeneratedRegex(
        @"(?<![\w.-])(?:srun|sbatch|scontrol|squeue|scancel|sacct|sbcast|sinfo|salloc|sstat|seff|mpirun|mpiexec"
        + @"|module(?= +(?:load|add|purge|use|swap|unload|restore)\b))(?![\w./-])")]
    private static partial Regex OtherCommand();
}
