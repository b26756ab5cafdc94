using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Converts the <c>setup</c> of a SkyPilot task to an environment, which a node builds only once.</summary>
internal sealed partial class SkyPilotSetup(Source task, SkyPilotMounts mounts, Draft draft, Ledger ledger)
{
    /// <summary>The folder stays where setup ran, since a virtual environment in it holds its own path.</summary>
    private const string Folder = "\"$LEPTON_ENV_DIR/workdir\"";

    private const string When = "It runs once on each node, without GPUs";
    private const string Gone = "What setup writes there may be gone when the task runs. Write to the working folder.";

    /// <returns>The lines that give a task the files of its setup.</returns>
    public string[] Convert(Source setup, ForeignScript script)
    {
        NoteOutside(script);
        foreach (var probe in script.Calls(GpuProbe()).Concat(script.Find(GpuInPython())))
        {
            ledger.Note(script.LineOf(probe), isDropped: true, probe.Value, "setup gets no GPU. Move this to `run`.");
        }

        var (text, rewritten) = (script.Text, mounts.Rewrite(script, isSetup: true));
        var lines = text.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n');
        if (rewritten == text && !mounts.HasLinks && lines.All(OnlyInstalls().IsMatch))
        {
            // No line tests an exit code, and a node must not keep an environment that lacks a package.
            draft.Set("setup.script", text, setup);
            ledger.Changed(setup, $"{When}, and stops at the first error. Tasks get what pip installs.");
            return [];
        }

        // An environment is built anew when a variable changes that its script names, also in a comment.
        var names = (task["envs"]?.Fields ?? []).Select(variable => variable.Name)
            .Where(name => draft.Has($"run.env.{name}") && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
            .Where(name => !draft.IsText($"run.env.{name}", "${port}")).Select(name => $" ${name}").ToList();
        List<string> prelude = names.Count > 0 ? [$"# It runs again when these change:{string.Concat(names)}"] : [];
        prelude.AddRange([$"cp -a . {Folder}", $"cd {Folder}", "rm -rf .lepton-*", .. mounts.Prelude(isSetup: true)]);

        // SkyPilot continues after a failed command. A setup that lacks its bucket must not.
        // With an interpreter line, a pipeline has the exit code of its last command, as in SkyPilot.
        if (!mounts.SetupLacksBucket) prelude.Add("set +e");
        draft.Set("setup.script", string.Join('\n', ["#!/bin/bash", .. prelude, rewritten]), setup);
        if (draft.Has("files")) draft.Set("setup.key", Draft.Texts("."));
        ledger.Changed(
            setup,
            $"{When}, and again when a file or variable changes. Each task gets a copy of its working folder, and "
            + "nothing that it writes elsewhere.");
        return [$"cp -a --reflink=auto --remove-destination {Folder}/. . || exit"];
    }

    private void NoteOutside(ForeignScript script)
    {
        var replaced = mounts.PlacesIn(script.Text);
        var paths = script.Find(OutsidePaths.Path()).Where(path => !replaced.Contains(path.Index)).ToList();
        var homes = paths.Where(path => path.Groups["home"].Success).Concat(script.Calls(WritesHome()));
        if (homes.FirstOrDefault() is { } home) ledger.Note(script.LineOf(home), isDropped: true, "home folder", Gone);

        var variables = script.Expanded(Variable()).Where(use =>
            task["envs"]?[use.Groups[1].Value]?.Text is { } value
            && OutsidePaths.Path().Match(value) is { Success: true, Index: 0 } && mounts.PlacesIn(value).Count == 0);
        var others = paths.Where(path => !path.Groups["home"].Success).Concat(variables);
        foreach (var path in others.DistinctBy(path => path.Value).Take(OutsidePaths.MostNotes))
        {
            var message = $"It is outside of the working folder. {Gone}";
            ledger.Note(script.LineOf(path), isDropped: true, Words.Shown(path.Value), message);
        }
    }

    [GeneratedRegex(@"\$(?:(?<1>\w+)|\{(?<1>\w+)\})")]
    private static partial Regex Variable();

    [GeneratedRegex(
        @"\b(?:(?:huggingface-cli|hf) download(?!(?:[^\n]|\\\n){0,400}--(?:local|cache)-dir)|ollama pull"
        + @"|(?:huggingface-cli|hf auth|wandb) login|git config --global|cd(?= *(?:[\n;&]|\z)))")]
    private static partial Regex WritesHome();

    [GeneratedRegex(@"\bnvidia-smi\b")]
    private static partial Regex GpuProbe();

    [GeneratedRegex(@"\bcuda\.(?:is_available|device_count|get_device_\w+)")]
    private static partial Regex GpuInPython();

    [GeneratedRegex(
        @"\A\s*(?:#.*|set -\w+|(?:(?:python3? -m )?pip3?|(?:sudo )?apt(?:-get)?) (?:(?:un)?install|update)"
        + @"(?!.* (?:-e|-t|--editable|--target)\b)(?:[^;&|>`('""]|'[^']*'|""[^""`(]*"")*)?\z")]
    private static partial Regex OnlyInstalls();
}
