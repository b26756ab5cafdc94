using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Converts a task of SkyPilot.</summary>
/// <param name="task">The task.</param>
/// <param name="lines">The lines of its file.</param>
/// <param name="draft">The spec.</param>
/// <param name="ledger">The notes.</param>
internal sealed partial class SkyPilotConverter(Source task, string[] lines, Draft draft, Ledger ledger)
{
    private const string Addresses = "\"$(echo \"$LEPTON_GANG_ADDRESSES\" | tr , '\\n')\"";

    private static readonly string[] s_always =
    [
        "SKYPILOT_NODE_RANK", "SKYPILOT_NUM_NODES", "SKYPILOT_NODE_IPS", "SKYPILOT_NUM_GPUS_PER_NODE",
        "SKYPILOT_TASK_ID",
    ];

    private static readonly string[] s_fields =
    [
        "name", "workdir", "num_nodes", "resources", "envs", "secrets", "volumes", "file_mounts", "setup", "config",
        "service", "experimental",
    ];

    private readonly CommonFields common = new(draft, ledger);

    public string Kind => IsService ? "Service" : IsGang ? "Gang" : "Task";

    private bool IsService => task["service"] is { Kind: NodeKind.Map };

    private bool IsGang => task["num_nodes"]?.Count > 1;

    /// <summary>Files of other systems have `resources` too, and their commands in another field.</summary>
    public static bool Reads(Source document) => document["kind"] is null && (document["run"] is not null
        || ((document["setup"] ?? document["resources"]) is not null
            && document.Fields.All(field => s_fields.Contains(field.Name))));

    /// <summary>Converts all but the name.</summary>
    public void Convert()
    {
        if (task["run"] is not { Text: { } program } run || string.IsNullOrWhiteSpace(program))
        {
            throw new NotConvertibleException(
                task["run"]?.Line ?? task.Line, "The task has no commands under `run`.",
                "Lepton starts no idle clusters. Add the commands.");
        }

        foreach (var field in new[] { run, task["setup"] }) ForeignScript.RefuseLong(field?.Text, field?.Line ?? 0);
        var service = IsService ? new SkyPilotService(task, draft, ledger) : null;
        ConvertNodes();
        if (task["workdir"]?.Text is not ['~', ..]) draft.Copy("files", task["workdir"]);
        var gpus = new SkyPilotResources(task["resources"], draft, ledger).Convert();
        ConvertVariables(service);
        var mounts = new SkyPilotMounts(task, draft, ledger);
        var script = ScriptOf(run);
        var prelude = new ForeignVariables(draft, ledger, variable => ValueOf(variable, gpus))
            .Provide(script, Variable(), s_always);
        prelude.AddRange(ConvertSetup(mounts));
        prelude.AddRange(mounts.Prelude(isSetup: false));
        NoteCommands(script);
        program = mounts.Rewrite(script, isSetup: false);
        program = service?.Convert(script.With(program)) ?? program;
        draft.Set("run.script", ForeignScript.WithPrelude("#!/bin/bash\n" + program, prelude), run);
        common.NoteDefaults(program);
        ledger.Advise(task, field => field switch
        {
            "workdir" => "`files` takes a folder, relative to the spec or absolute, without ~.",
            _ => null,
        });
    }

    private void ConvertVariables(SkyPilotService? service)
    {
        foreach (var variable in task["envs"]?.Fields ?? [])
        {
            var name = variable.Name;
            if (service?.IsPort(variable) == true) draft.SetIn("run.env", name, "${port}", variable);
            else if (variable.Text is { } value) draft.SetIn("run.env", name, Draft.Literal(value), variable);
            else if (SecretName().IsMatch(name)) common.Secret(name, name, variable, variable);
            else ledger.Dropped(variable, $"It has no value. Submit with --set run.env.{Words.Shown(name)}=VALUE.");
        }

        foreach (var secret in task["secrets"]?.Fields ?? []) common.Secret(secret.Name, secret.Name, secret, secret);
    }

    /// <returns>The lines that give the task the files of its setup.</returns>
    private string[] ConvertSetup(SkyPilotMounts mounts)
    {
        if (task["setup"] is not { Text: not null } setup) return [];
        var script = ScriptOf(setup);
        NoteCommands(script);
        foreach (var variable in script.Find(Variable()))
        {
            var shown = Words.Shown(variable.Value);
            ledger.Note(script.LineOf(variable), isDropped: true, shown, "It is not set in setup.");
        }

        return new SkyPilotSetup(task, mounts, draft, ledger).Convert(setup, script);
    }

    private void ConvertNodes()
    {
        if (task["num_nodes"] is not { } nodes) return;
        if (nodes.Count is not > 0) throw new NotConvertibleException(nodes.Line, "num_nodes is no number above 0.");
        ledger.Carried(nodes);
        if (!IsGang) return;
        draft.Copy("gang", nodes);
        draft.Set("run.interpreter", SkyPilotGang.Interpreter);
        ledger.Changed(nodes, SkyPilotGang.Note);
    }

    private void NoteCommands(ForeignScript script)
    {
        MachineCommands.Report(script, ledger);
        foreach (var command in script.Calls(MachineCommand()))
        {
            if (command.Groups["mpi"].Success && !IsGang) continue;
            var advice = command.Groups["root"].Success ? "Tasks are not root. Put system packages in `run.image`."
                : command.Groups["mpi"].Success ? "It reaches no other member. Set `gang.mpi`, and name no hosts."
                : "The environment of `setup` is active already. For conda, use `setup: environment.yml`.";
            ledger.Note(script.LineOf(command), isDropped: true, command.Value, advice);
        }
    }

    /// <summary>Only a literal block has the lines of the file, from the line below its bar.</summary>
    private ForeignScript ScriptOf(Source source)
    {
        var isBlock = lines.ElementAtOrDefault(source.Mark.Line - 1)?.ElementAtOrDefault(source.Mark.Column - 1) == '|';
        return new ForeignScript(source.Text!, source.Mark.Line + (isBlock ? 1 : 0), isBlock);
    }

    private string? ValueOf(string variable, string? gpus) => variable[(variable.IndexOf('_') + 1)..] switch
    {
        "NODE_RANK" => IsGang ? "\"$LEPTON_GANG_RANK\"" : "0",
        "NUM_NODES" => IsGang ? "\"$LEPTON_GANG_SIZE\"" : "1",
        "NODE_IPS" => IsGang ? Addresses : "127.0.0.1",
        "NUM_GPUS_PER_NODE" => gpus ?? ForeignVariables.CountDevices,
        "TASK_ID" => $"\"${{LEPTON_TASK_ID%/*}}{(draft.Step is { } step ? $"-{step}" : "")}\"",
        _ => null,
    };

    [GeneratedRegex(@"\b(?:SKYPILOT_[A-Z0-9_]+|SKY_NODE_(?:RANK|IPS)|SKY_NUM_GPUS_PER_NODE)\b")]
    private static partial Regex Variable();

    [GeneratedRegex("TOKEN|SECRET|PASSWORD|_KEY")]
    private static partial Regex SecretName();

    [GeneratedRegex(
        @"\b(?:(?<root>sudo|(?<!sudo )apt(?:-get)? install)|conda (?:activate|create|install)"
        + @"|(?<mpi>mpirun|mpiexec))\b")]
    private static partial Regex MachineCommand();
}
