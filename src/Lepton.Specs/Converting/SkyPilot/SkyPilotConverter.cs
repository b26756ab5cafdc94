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

    private const string Addresses = "\"$(echo \"$LEPTON_GANG_ADDRESSES\" | tr , '\\n')\"";

    /// <summary>The folder stays where setup ran, since a virtual environment in it holds its own path.</summary>
    private const string SetupFolder = "\"$LEPTON_ENV_DIR/workdir\"";

    private static readonly string[] s_always =
    [
        "SKYPILOT_NODE_RANK", "SKYPILOT_NUM_NODES", "SKYPILOT_NODE_IPS", "SKYPILOT_NUM_GPUS_PER_NODE",
        "SKYPILOT_TASK_ID",
    ];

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

        var service = task["service"] is { Kind: NodeKind.Map } ? new SkyPilotService(task, draft, ledger) : null;
        common.Header(service is not null ? "Service" : IsGang ? "Gang" : "Task", task["name"], name);
        if (IsGang) draft.Copy("gang", task["num_nodes"]);
        ledger.Implied(task["num_nodes"], "1");
        if (task["workdir"]?.Text is not ['~', ..]) draft.Copy("files", task["workdir"]);
        var gpus = new SkyPilotResources(task["resources"], draft, ledger).Convert();
        ConvertVariables(service);
        var mounts = new SkyPilotMounts(task, draft, ledger);
        var script = ScriptOf(run);
        var prelude = new ForeignVariables(draft, ledger, variable => ValueOf(variable, gpus))
            .Provide(script, Variable(), s_always);
        if (ConvertSetup(mounts)) prelude.Add($"cp -a --reflink=auto --remove-destination {SetupFolder}/. . || exit");
        prelude.AddRange(mounts.Prelude(isSetup: false));
        NoteCommands(script);
        program = mounts.Rewrite(script, isSetup: false);
        program = service?.Convert(script.With(program)) ?? program;
        draft.Set("run.script", ForeignScript.WithPrelude("#!/bin/bash\n" + program, prelude), run);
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

    /// <returns>True if the environment keeps a working folder for the task to copy.</returns>
    private bool ConvertSetup(SkyPilotMounts mounts)
    {
        if (task["setup"] is not { Text: { } text } setup) return false;
        var script = ScriptOf(setup);
        NoteCommands(script);
        var replaced = mounts.PlacesIn(text);
        if (script.Find(Home()).FirstOrDefault(path => !replaced.Contains(path.Index)) is { } home)
        {
            ledger.Note(
                script.LineOf(home), isDropped: true, "home folder",
                "What setup writes there may be gone when the task runs. Write to the working folder.");
        }

        foreach (var variable in script.Find(Variable()))
        {
            var shown = Words.Shown(variable.Value);
            ledger.Note(script.LineOf(variable), isDropped: true, shown, "It is not set in setup.");
        }

        const string When = "It runs once on each node, without GPUs, and stops at the first error.";
        var rewritten = mounts.Rewrite(script, isSetup: true);
        var lines = text.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n');
        if (rewritten == text && !mounts.HasLinks && lines.All(OnlyInstalls().IsMatch))
        {
            draft.Set("setup.script", text, setup);
            ledger.Changed(setup, $"{When} Tasks get what pip installs.");
            return false;
        }

        // An environment is built anew when a variable changes that its script names, also in a comment.
        var names = (task["envs"]?.Fields ?? []).Select(variable => variable.Name)
            .Where(name => draft.Has($"run.env.{name}") && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
            .Where(name => !draft.IsText($"run.env.{name}", "${port}")).Select(name => $" ${name}").ToList();
        List<string> prelude = names.Count > 0 ? [$"# It runs again when these change:{string.Concat(names)}"] : [];
        prelude.AddRange([$"cp -a . {SetupFolder}", $"cd {SetupFolder}", "rm -rf .lepton-*"]);
        prelude.AddRange(mounts.Prelude(isSetup: true));
        draft.Set("setup.script", string.Join('\n', [.. prelude, rewritten]), setup);
        if (draft.Has("files")) draft.Set("setup.key", Draft.Texts("."));
        ledger.Changed(
            setup, $"{When} Each task gets a copy of its working folder. A changed file or variable runs it again.");
        return true;
    }

    private void NoteCommands(ForeignScript script)
    {
        foreach (var command in script.Find(MachineCommand()))
        {
            var advice = command.Groups["root"].Success ? "Tasks are not root. Put system packages in `run.image`."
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
        "NUM_GPUS_PER_NODE" => gpus ?? CountDevices,
        "TASK_ID" => "\"${LEPTON_TASK_ID%/*}\"",
        _ => null,
    };

    [GeneratedRegex(@"\b(?:SKYPILOT_[A-Z0-9_]+|SKY_NODE_(?:RANK|IPS)|SKY_NUM_GPUS_PER_NODE)\b")]
    private static partial Regex Variable();

    [GeneratedRegex("TOKEN|SECRET|PASSWORD|_KEY")]
    private static partial Regex SecretName();

    [GeneratedRegex(@"(?<![\w/.=-])~(?![\w=.])|\$HOME\b|\$\{HOME\}")]
    private static partial Regex Home();

    [GeneratedRegex(
        @"\A\s*(?:#.*|set -\w+|(?:(?:python3? -m )?pip3?|(?:sudo )?apt(?:-get)?) (?:(?:un)?install|update)"
        + @"(?!.* (?:-e|-t|--editable|--target)\b)(?:[^;&|>`('""]|'[^']*'|""[^""`(]*"")*)?\z")]
    private static partial Regex OnlyInstalls();

    [GeneratedRegex(@"\b(?:(?<root>sudo|(?<!sudo )apt(?:-get)? install)|conda (?:activate|create|install))\b")]
    private static partial Regex MachineCommand();
}
