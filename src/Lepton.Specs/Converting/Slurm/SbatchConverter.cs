using System.Globalization;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Converts a batch script of Slurm.</summary>
internal sealed partial class SbatchConverter(SbatchOptions options, Draft draft, Ledger ledger)
{
    private const string TaskId = "SLURM_ARRAY_TASK_ID";

    /// <summary>The most indexes of a list with gaps, which the script has to spell out.</summary>
    private const int ListedIndexes = 2_000;

    /// <summary>The options that affect only when and how fast a job runs, and who hears of it.</summary>
    private static readonly string[] s_routine =
    [
        "mail-type", "mail-user", "account", "qos", "nice", "priority", "comment", "wckey", "reservation", "clusters",
        "time-min", "hint", "threads-per-core", "cores-per-socket", "sockets-per-node", "ntasks-per-core",
        "ntasks-per-socket", "cpu-freq", "gpu-freq", "mem-bind", "gres-flags", "switches", "contiguous",
        "oversubscribe", "wait-all-nodes", "profile", "parsable", "quiet", "verbose", "open-mode",
    ];

    private readonly CommonFields common = new(draft, ledger);
    private readonly Dictionary<string, string> ofArray = new(StringComparer.Ordinal);

    public void Convert(string name, IReadOnlyList<string> arguments)
    {
        if (!options.HasCommands) throw new NotConvertibleException(0, "The batch script has no command.");
        var script = new SlurmImage(options, draft, ledger).Convert();
        var commands = new SlurmCommands(script, ledger);
        var allocation = new SlurmAllocation(options, commands, draft, ledger);
        var isArray = ConvertArray(allocation);
        common.Header(allocation.IsGang ? "Gang" : isArray ? "TaskArray" : "Task", options["job-name"], name);
        common.Queue(options["partition"]);
        allocation.Convert();
        ConvertTimes();
        ConvertNodes("nodelist", "in");
        ConvertNodes("exclude", "notIn");
        ConvertFolder();
        ConvertRecovery(commands);
        ConvertExport();

        var variables = new SlurmVariables(options, allocation, ofArray);
        new SbatchProgram(options, allocation, draft, ledger).Convert(script, commands, variables, arguments);
        common.NoteDefaults(script.Text);
        ledger.Routine(s_routine.Select(option => options[option]));
        foreach (var option in options.Effective)
        {
            if (AdviceOn(option) is { } advice) ledger.Dropped(option, advice, !s_routine.Contains(option.Name));
        }
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string? AdviceOn(Source option) => option.Name switch
    {
        "mail-type" or "mail-user" => "Lepton sends no mail. `notify` calls a webhook at the end.",
        "account" => "Work is accounted to the team that submits it.",
        "qos" or "nice" or "priority" => "Use `priority`, from 0 to 100, or another queue.",
        "dependency" => "Use `after` with the id of a Lepton job, or `dependsOn` within one job.",
        "begin" => "Use `startAfter`, with a time zone.",
        "deadline" => "Use `deadline`, with a time zone.",
        "constraint" => "Use `resources.accelerators` for a GPU model, or `placement.nodeSelector` for labels.",
        "container-mounts" => "Use `volumes`, `inputs` or `files`.",
        _ => null,
    };

    private bool ConvertArray(SlurmAllocation allocation)
    {
        if (options["array"] is not { } array) return false;
        if (SlurmValues.Array(array.Text) is not var (ranges, parallelism))
        {
            throw new NotConvertibleException(
                array.Line, $"--array {Words.Shown(array.Text!)} is no list of indexes.", "For example 1-100%4.");
        }

        if (Math.Min(allocation.Nodes, allocation.Tasks) > 1)
        {
            throw new NotConvertibleException(
                array.Line, "Each index of this array has several nodes, but a spec is an array or a gang.",
                $"Remove --array, and submit the spec once for each index, with --set run.env.{TaskId}=N.");
        }

        var count = ranges.Sum(range => (long)range.Count);
        var isPlain = ranges is [{ Step: 1 }];
        if (ranges.Count > 1 && count > ListedIndexes)
        {
            throw new NotConvertibleException(
                array.Line, $"A list has at most {ListedIndexes} indexes.", "Use one range.");
        }

        // An index that the list names twice is one task.
        var indexes = ranges.SelectMany(r => Enumerable.Range(0, r.Count).Select(i => r.First + (i * r.Step)))
            .Distinct();
        if (ranges.Count > 1) count = indexes.Count();
        draft.Set("array.count", count, array);
        if (isPlain) draft.Set("array.first", ranges[0].First, array);
        else ledger.Changed(array, $"Tasks are numbered from 0, and the script derives {TaskId} from that.");
        if (parallelism is { } most) draft.Set("array.parallelism", most, array);
        ofArray[TaskId] = isPlain ? ForeignVariables.Index
            : ranges is [var (first, _, step)] ? $"$(({first} + {step} * LEPTON_INDEX))"
            : $"$(echo {string.Join(',', indexes)} | cut -d, -f$((LEPTON_INDEX + 1)))";
        ofArray["SLURM_ARRAY_TASK_COUNT"] = Text(count);
        ofArray["SLURM_ARRAY_TASK_MIN"] = Text(ranges.Min(range => range.First));
        ofArray["SLURM_ARRAY_TASK_MAX"] = Text(ranges.Max(range => range.First + ((range.Count - 1) * range.Step)));
        ofArray["SLURM_ARRAY_TASK_STEP"] = Text(ranges[0].Step);
        return true;
    }

    private void ConvertTimes()
    {
        var time = options["time"];
        ledger.Implied(time, "0", "UNLIMITED", "INFINITE");
        var limit = SlurmValues.Time(time?.Text) ?? TimeSpan.Zero;
        if (options["signal"] is { } signal && Signal().Match(signal.Text!) is { Success: true, Groups: var groups })
        {
            var asked = groups[2].Success ? int.Parse(groups[2].Value, CultureInfo.InvariantCulture) : 60;
            var seconds = Math.Min(asked, SpecLimits.GraceSeconds);
            draft.Set("preemption.graceSeconds", seconds, signal);
            draft.Set("preemption.signal", ResumeFields.SignalNamed(groups[1].Value) ?? groups[1].Value, signal);

            // Slurm signals before its limit, and Lepton's grace period follows the limit.
            if (limit.TotalSeconds > seconds) limit -= TimeSpan.FromSeconds(seconds);
            ledger.Changed(
                signal, $"It comes at `timeLimit` and at each preemption, and the kill {Text(seconds)} s later.");
        }

        if (limit > TimeSpan.Zero) draft.Set("timeLimit", DurationText.Format(limit), time);
    }

    private void ConvertRecovery(SlurmCommands commands)
    {
        ledger.Implied(options["requeue"], "");
        if (options["no-requeue"] is { Text: "" } never)
        {
            draft.Set("retry", Draft.Map(("max", Draft.Number(0)), ("on", Draft.Texts("preempted"))), never);
            return;
        }

        // Programs such as Lightning call scontrol in their handler of the signal.
        var asks = commands.Requeues || draft.Has("preemption.signal");
        if (asks) draft.Set("preemption.requeue", ResumeFields.DefaultRequeues);
        if (!draft.Has("files") || (!asks && options["requeue"] is null)) return;
        draft.Set("checkpoint.folder", ".");
        ledger.Note(
            0, isDropped: false, "checkpoint",
            "A requeued task gets back its working folder. Narrow `checkpoint.folder` to where the program saves.");
    }

    private void ConvertNodes(string name, string comparison)
    {
        if (options[name] is not { } nodes) return;
        if (!NodeNames().IsMatch(nodes.Text!))
        {
            ledger.Dropped(nodes, "Name each node in `placement.constraints`: ranges and files are not read.");
            return;
        }

        (string Name, string Value)[] fields =
            [("attribute", "node"), ("operator", comparison), ("value", nodes.Text!)];
        draft.Append("placement.constraints", Draft.Map(fields.Select(f => (f.Name, SpecNode.OfText(f.Value)))), nodes);
        if (name != "nodelist") return;
        ledger.Changed(nodes, "Tasks run only on these nodes, and may leave some unused.", changesOutcome: true);
    }

    private void ConvertFolder()
    {
        if (options["chdir"] is { Text: ['/', ..] } folder)
        {
            draft.Set("run.workdir", Draft.Literal(folder.Text), folder);
            ledger.Changed(
                folder, "The node needs this folder, and the files stay there. Name its file system under `volumes`.",
                changesOutcome: true);
            return;
        }

        draft.Set("files", ".");
        ledger.Note(
            0, isDropped: false, "working folder",
            "Each task runs in a copy of the spec's folder. `lepton download` gets the files that it writes there.");
    }

    private void ConvertExport()
    {
        if (options["export"] is not { } export) return;
        ledger.Implied(export, "NONE", "NIL");
        const string Advice = "Tasks get no variables from your shell. Use `run.env`.";
        foreach (var part in export.Is("NONE", "NIL") ? [] : export.Text!.Split(','))
        {
            if (part.Split('=', 2) is [var name, var value]) draft.SetIn("run.env", name, Draft.Literal(value), export);
            else ledger.Dropped(export, $"{Words.Shown(part)}: {Advice}", changesOutcome: part != "ALL");
        }
    }

    [GeneratedRegex(@"\A(?:[RB]{1,2}:)?(\w+)(?:@(0|[1-9][0-9]{0,4}))?\z")]
    private static partial Regex Signal();

    [GeneratedRegex(@"\A[\w.,-]+\z")]
    private static partial Regex NodeNames();
}
