namespace Lepton.Specs;

/// <summary>The table of <c>run</c>.</summary>
internal static class RunFields
{
    public static readonly ObjectShape<RunDocument> Shape = new ObjectShape<RunDocument>(() => new()) { Short = new(Command, ["string", "array"], "For example {command: [python, train.py]}, or script: | and lines for a shell.") }
        .Field("handler", Rules.Name, d => d.Handler, (d, v) => d with { Handler = v },
            "`noop` ends at once, without a process. It is refused together with `run.image`, `run.workdir`, "
            + "`run.env`, `files`, `timeLimit`, `checkpoint`, `progress` and `outputs`.",
            Places.Work)
        .Field("args", new ArgsShape(), d => d is { Args: null, EntryPointArgs: null } ? null : d,
            (d, v) => d with { Args = v.Args, EntryPointArgs = v.EntryPointArgs },
            "In place of `command`: arguments for the image's entry point. Placeholders are filled in. Default: the "
            + "image's `CMD`.",
            Places.Work | Places.Service)
        .Field("command", new ListShape<string>(Rules.Argument, 1, SpecLimits.CommandParts, "arguments")
            {
                Single = Shell,
                AsSingle = LineOf,
            },
            d => d.Command, (d, v) => d with { Command = v },
            "Program and arguments, without a shell. A string instead of a list is run by a shell, like `script`. "
            + "Placeholders are filled in.",
            Places.Work | Places.Service)
        .Field("script", Rules.Script, d => d.Script, (d, v) => d with { Script = v },
            "In place of `command`: a script for the interpreter in its first line. Without one, `/bin/sh` runs it, "
            + "and stops at the first failed command. Placeholders are not filled in.",
            Places.Work | Places.Service)
        .Field("interpreter", new ListShape<string>(Rules.Argument, 1, SpecLimits.CommandParts, "words") { Single = Split },
            d => d.Interpreter, (d, v) => d with { Interpreter = v },
            "The program that runs the script, with its options: `python3`, `Rscript --vanilla`, or a list. It gets "
            + "the script as a file in the working folder.",
            Places.Work | Places.Service)
        .Field("image", Rules.Image, d => d.Image, (d, v) => d with { Image = v },
            "A container image, or the path of a `.sif` file. Without a command, its entry point runs. Default: a "
            + "plain process.")
        .Field("workdir", Rules.Workdir, d => d.Workdir, (d, v) => d with { Workdir = v },
            "An absolute working folder. Placeholders are filled in. Default: a folder of the task's own.")
        .Field("env", new MapShape<string>(Rules.EnvName, Rules.EnvValue, SpecLimits.EnvEntries, "variables", sorted: true) { FromList = Variables },
            d => d.Env,
            (d, v) => d with { Env = v },
            "Environment variables. Names that begin with `LEPTON_` are reserved. Placeholders are filled in.",
            inherit: Inheritance.Join)
        .Field("secrets", new MapShape<string>(Rules.EnvName, Rules.Short, SpecLimits.EnvEntries, "secrets", sorted: true),
            d => d.Secrets,
            (d, v) => d with { Secrets = v },
            "Variables whose values are secrets of your team, by the secret's name: `{HF_TOKEN: hf-token}`.",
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
        Items =
        [
            .. ShellText.TaskShellOf(line.Text).Select(w => line with { Text = w }),
            line with { Text = ShellText.WithPlaceholders(line.Text) },
        ],
    };

    /// <summary>The text that <see cref="Shell"/> turns into these words, if it names no shell.</summary>
    private static string? LineOf(ValueList<string> words) => words is [.., var line]
        && words.SkipLast(1).SequenceEqual(DefaultShell.Words)
        && ShellText.InterpreterOf(line) is null && ShellText.WithPlaceholders(line) == line
            ? line
            : null;

    private static SpecNode? Split(SpecNode words) => words.Kind != NodeKind.Text ? null : new(NodeKind.List, words.Mark)
    {
        Items = [.. words.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(w => words with { Text = w })],
    };
}
