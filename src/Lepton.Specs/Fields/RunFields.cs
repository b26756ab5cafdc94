namespace Lepton.Specs;

/// <summary>The table of <c>run</c>.</summary>
internal static class RunFields
{
    public static readonly ObjectShape<RunDocument> Shape = new ObjectShape<RunDocument>(() => new()) { Short = new(Command, ["string", "array"], "For example {command: [python, train.py]}, or script: | and lines for a shell.") }
        .Field("handler", Rules.Name, d => d.Handler, (d, v) => d with { Handler = v },
            "Name of a handler. noop is the one that runs inside the agent and ends at once, for measuring the path without a process.",
            Places.Work)
        .Field("args", new ArgsShape(), d => d is { Args: null, EntryPointArgs: null } ? null : d,
            (d, v) => d with { Args = v.Args, EntryPointArgs = v.EntryPointArgs },
            "In place of command: arguments of the image's entry point. Placeholders are filled in.",
            Places.Work | Places.Service)
        .Field("command", new ListShape<string>(Rules.Argument, 1, SpecLimits.CommandParts, "arguments") { Single = Shell },
            d => d.Command, (d, v) => d with { Command = v },
            "Program and arguments, passed on as they are; one text instead of a list is read by a shell, as a script is. Placeholders are filled in.",
            Places.Work | Places.Service)
        .Field("script", Rules.Script, d => d.Script, (d, v) => d with { Script = v },
            "In place of command: a program for /bin/sh, or for what its first line names (#!/bin/bash). Dollars and braces are its own: no placeholders are filled in.",
            Places.Work | Places.Service)
        .Field("interpreter", new ListShape<string>(Rules.Argument, 1, SpecLimits.CommandParts, "words") { Single = Split },
            d => d.Interpreter, (d, v) => d with { Interpreter = v },
            "What reads the script, when it is not /bin/sh: python3, or [Rscript, --vanilla].",
            Places.Work | Places.Service)
        .Field("image", Rules.Image, d => d.Image, (d, v) => d with { Image = v },
            "Container image to run in, or the path of a .sif file. Without a command, its entry point runs. "
            + "Needs nodes that run containers.")
        .Field("workdir", Rules.Workdir, d => d.Workdir, (d, v) => d with { Workdir = v },
            "Absolute working folder; absent: a folder of the task's own. Placeholders are filled in.")
        .Field("env", new MapShape<string>(Rules.EnvName, Rules.EnvValue, SpecLimits.EnvEntries, "variables", sorted: true) { FromList = Variables },
            d => d.Env,
            (d, v) => d with { Env = v }, "Environment variables. Placeholders are filled in.",
            inherit: Inheritance.Join)
        .Field("secrets", new MapShape<string>(Rules.EnvName, Rules.Short, SpecLimits.EnvEntries, "secrets", sorted: true),
            d => d.Secrets,
            (d, v) => d with { Secrets = v }, "Environment variables whose values are secrets, by name of the secret.",
            inherit: Inheritance.Join);

    /// <summary>
    /// <c>run: python train.py</c>. A list whose program holds blanks is one of lines for a shell: that is what a
    /// script is for.
    /// </summary>
    public static SpecNode? Command(SpecNode run) =>
        run.Kind == NodeKind.Text || (run.Items is [{ Kind: NodeKind.Text, Text: var program }, ..] && !program.Contains(' ', StringComparison.Ordinal))
            ? ShortForm.MapOf(run, ("command", run))
            : null;

    /// <summary>As other tools write them: <c>- EPOCHS=3</c>, or <c>- {name: EPOCHS, value: 3}</c>.</summary>
    private static SpecNode? Variables(SpecNode list)
    {
        var fields = new List<SpecField>();
        foreach (var item in list.Items)
        {
            if (item.Kind == NodeKind.Text && item.Text.IndexOf('=', StringComparison.Ordinal) is > 0 and var at)
                fields.Add(new(item.Text[..at], item.Mark, item with { Text = item.Text[(at + 1)..] }));
            else if (item.Fields is [{ Name: "name", Value: { IsSpelled: true, Text: var name } }, { Name: "value", Value: var value }])
                fields.Add(new(name, item.Mark, value));
            else return null;
        }

        // A name that stands twice has two values: which of them is meant is not ours to say.
        return fields.DistinctBy(f => f.Name, StringComparer.Ordinal).Count() == fields.Count ? new(NodeKind.Map, list.Mark) { Fields = [.. fields] } : null;
    }

    /// <summary>The program for a shell that a text is, in the shell that its first line names.</summary>
    private static SpecNode? Shell(SpecNode line) => line.Kind != NodeKind.Text ? null : new(NodeKind.List, line.Mark)
    {
        Items = [.. ShellText.ShellOf(line.Text).Select(w => line with { Text = w }), line with { Text = ShellText.WithPlaceholders(line.Text) }],
    };

    private static SpecNode? Split(SpecNode words) => words.Kind != NodeKind.Text ? null : new(NodeKind.List, words.Mark)
    {
        Items = [.. words.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(w => words with { Text = w })],
    };
}
