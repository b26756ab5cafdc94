using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Converts a task of SkyPilot.</summary>
/// <param name="task">The task.</param>
/// <param name="lines">The lines of its file.</param>
/// <param name="draft">The spec.</param>
/// <param name="ledger">The notes.</param>
internal sealed partial class SkyPilotConverter(Source task, string[] lines, Draft draft, Ledger ledger)
{
    private const string CountDevices = "$(echo \"$LEPTON_DEVICES\" | tr , '\\n' | grep -c .)";

    private readonly CommonFields common = new(draft, ledger);

    private bool IsGang => task["num_nodes"]?.Count > 1;

    public static bool Reads(Source document) =>
        document["kind"] is null && (document["run"] ?? document["setup"] ?? document["resources"]) is not null;

    public void Convert(string name)
    {
        if (task["run"] is not { Text: { } program } run || string.IsNullOrWhiteSpace(program))
        {
            throw new NotConvertibleException(
                task["run"]?.Line ?? task.Line, "The task has no commands under `run`.",
                "Lepton starts no idle clusters. Add the commands.");
        }

        common.Header(IsGang ? "Gang" : "Task", task["name"], name);
        if (IsGang) draft.Copy("gang", task["num_nodes"]);
        ledger.Implied(task["num_nodes"], "1");
        if (task["workdir"]?.Text is not ['~', ..]) draft.Copy("files", task["workdir"]);
        var gpus = new SkyPilotResources(task["resources"], draft, ledger).Convert();
        ConvertVariables();
        ConvertSetup();

        var script = ScriptOf(run);
        var variables = new ForeignVariables(draft, ledger, variable => ValueOf(variable, gpus));
        var prelude = variables.Provide(script, Variable(), isShell: true);
        draft.Set("run.script", ForeignScript.WithPrelude("#!/bin/bash\n" + program, prelude), run);
        NoteCommands(script);
        foreach (var mount in task["file_mounts"]?.Fields ?? [])
        {
            ledger.Dropped(mount, "Nothing is mounted. Send files with `files`, and get results with `outputs`.");
        }

        ledger.Advise(task, field => field switch
        {
            "workdir" => "`files` takes a folder, relative to the spec or absolute, without ~.",
            "service" => "A service needs a spec of kind: Service, which is not converted.",
            _ => null,
        });
    }

    private void ConvertVariables()
    {
        foreach (var variable in task["envs"]?.Fields ?? [])
        {
            var name = variable.Name;
            if (variable.Text is { } value) draft.SetIn("run.env", name, Draft.Literal(value), variable);
            else if (SecretName().IsMatch(name)) common.Secret(name, name, variable, variable);
            else ledger.Dropped(variable, $"It has no value. Submit with --set run.env.{Words.Shown(name)}=VALUE.");
        }

        foreach (var secret in task["secrets"]?.Fields ?? []) common.Secret(secret.Name, secret.Name, secret, secret);
    }

    private void ConvertSetup()
    {
        if (task["setup"] is not { Text: { } text } setup) return;
        draft.Set("setup.script", text, setup);
        ledger.Changed(
            setup,
            "It runs once on each node, without GPUs, and stops at the first error. Tasks get what pip installs and "
            + "what it puts in $LEPTON_ENV_DIR, but not what it writes to the working folder.");
        var script = ScriptOf(setup);
        NoteCommands(script);
        foreach (var variable in script.Find(Variable()))
        {
            var shown = Words.Shown(variable.Value);
            ledger.Note(script.LineOf(variable), isDropped: true, shown, "It is not set in setup.");
        }
    }

    private void NoteCommands(ForeignScript script)
    {
        foreach (var command in script.Find(MachineCommand()))
        {
            var advice = command.Groups["root"].Success ? "Tasks are not root. Put system packages in `run.image`."
                : command.Groups["folder"].Success ? "The working folder is $LEPTON_FILES_DIR."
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
        "NODE_IPS" => IsGang ? $"\"$({ForeignVariables.Addresses})\"" : "127.0.0.1",
        "NUM_GPUS_PER_NODE" => gpus ?? CountDevices,
        "TASK_ID" => "\"${LEPTON_TASK_ID%/*}\"",
        _ => null,
    };

    [GeneratedRegex(@"\b(?:SKYPILOT_[A-Z0-9_]+|SKY_NODE_(?:RANK|IPS)|SKY_NUM_GPUS_PER_NODE)\b")]
    private static partial Regex Variable();

    [GeneratedRegex("TOKEN|SECRET|PASSWORD|_KEY")]
    private static partial Regex SecretName();

    [GeneratedRegex(
        @"\b(?:(?<root>sudo|(?<!sudo )apt(?:-get)? install)|(?<folder>sky_workdir)|conda (?:activate|create|install)"
        + @"|bin/activate)\b")]
    private static partial Regex MachineCommand();
}
