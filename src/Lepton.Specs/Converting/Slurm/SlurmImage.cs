using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Moves the image of a batch script, from Apptainer or Pyxis, to <c>run.image</c>.</summary>
internal sealed partial class SlurmImage(SbatchOptions options, Draft draft, Ledger ledger)
{
    private const string Word = """(?:"[^"\n]*"|'[^'\n]*'|[^\s"'\\;&|])+""", Gap = @"(?:[ \t]|\\\n)+";
    private const string Mounts = "Use `volumes`, `inputs` or `files`. A container sees only those.";

    /// <summary>Apptainer's options that ask for what Lepton does anyway.</summary>
    private const string Implied = "--nv|--cleanenv|-e|--no-eval|--no-home|--writable-tmpfs|--compat|--contain|-c"
        + "|--containall|-C|--userns|-u|--unsquash";

    /// <summary>Returns the script without the calls that the image replaces. Each line keeps its number.</summary>
    public ForeignScript Convert()
    {
        var (script, directive) = (options.Script, options["container-image"]);
        var calls = script.Find(Call()).Concat(script.Find(StepOption()))
            .Where(call => !options.DirectiveLines.Contains(script.LineOf(call))).ToList();
        var named = calls.Select(call => call.Groups["image"].Value).Concat(directive?.Text is { } own ? [own] : []);
        var images = named.Select(ImageOf).Distinct().ToList();
        if (images is not [{ } image] || script.Find(AnyCall()).Any(any => !calls.Exists(c => c.Index == any.Index)))
        {
            RefuseSquashFs(named, usesEnroot: directive is not null || script.Find(Enroot()).Any());
            const string Why = "`run.image` takes one image for the whole script: a name, or the absolute path of a "
                + ".sif file.";
            ledger.Dropped(directive, Why);
            foreach (var call in script.Find(AnyCall()))
            {
                ledger.Note(
                    script.LineOf(call), isDropped: false, call.Groups[1].Value,
                    $"The call stays, so the nodes need that program. {Why}", changesOutcome: true);
            }

            return script;
        }

        draft.Set("run.image", image, directive);
        foreach (var call in calls) Report(script, call);
        var text = script.Text;
        foreach (var call in calls.Concat(script.Find(Module())).OrderByDescending(call => call.Index))
        {
            text = text.Remove(call.Index, call.Length).Insert(call.Index, Replacement(call));
        }

        return script.With(text);
    }

    private static string Unquoted(string word) => Quoted().Replace(word, match => match.Value[1..^1]);

    private static string Replacement(Match call)
    {
        var variables = call.Groups["env"].Captures.Select(variable => $"{variable.Value} ").ToList();
        var kept = call.Groups["module"].Success ? ":" : variables.Count > 0 ? $"env {string.Concat(variables)}" : "";
        return kept + string.Concat(Enumerable.Repeat(" \\\n", call.Value.Count('\n')));
    }

    private void Report(ForeignScript script, Match call)
    {
        var (line, subject) = (script.LineOf(call), call.Groups["subject"].Value);
        ledger.Note(
            line, isDropped: false, subject, "The whole script runs in this image, which needs its shell.",
            changesOutcome: true);
        foreach (var bind in call.Groups["bind"].Captures.Select(bind => $"--bind {Words.Shown(bind.Value)}"))
        {
            ledger.Note(line, isDropped: true, bind, Mounts);
        }
    }

    /// <summary>The image of Pyxis often stands in a variable or an array, so any such file counts as that.</summary>
    private void RefuseSquashFs(IEnumerable<string> named, bool usesEnroot)
    {
        var (script, texts) = (options.Script, named.Select(Resolved).ToList());
        var file = SquashFs().Matches(script.Text).FirstOrDefault(match =>
            (usesEnroot && !script.IsComment(match))
            || texts.Exists(text => text.EndsWith(match.Value, StringComparison.Ordinal)));
        if (file is null) return;
        throw new NotConvertibleException(
            script.LineOf(file), $"{Words.Shown(file.Value)} is a SquashFS image, which Lepton does not run.",
            "Name the registry's image that it was imported from, or the absolute path of a .sif file.");
    }

    /// <summary>The text of a word, or of the variable that it is, if the script sets that once.</summary>
    private string Resolved(string word)
    {
        var text = Unquoted(word);
        if (Variable().Match(text) is { Success: true } variable)
        {
            var values = options.Script.Find(Assignment())
                .Where(one => one.Groups[1].Value == variable.Groups[1].Value);
            text = values.ToList() is [var only] ? Unquoted(only.Groups[2].Value) : "";
        }

        return text;
    }

    /// <summary>Returns null for a word that names no image which a spec can have.</summary>
    private string? ImageOf(string word)
    {
        // Pyxis writes REGISTRY#NAME.
        var name = Resolved(word).Replace("docker://", "", StringComparison.Ordinal).Replace('#', '/');
        var isFile = name is ['/' or '.', ..] || Path.GetExtension(name) is ".sif" or ".simg" or ".img"
            || SquashFs().IsMatch(name);
        return !ImageName().IsMatch(name) || (isFile && !(name[0] == '/' && Path.GetExtension(name) == ".sif"))
            ? null
            : name;
    }

    [GeneratedRegex(
        $@"(?<![\w./-])(?<subject>apptainer|singularity){Gap}exec(?>(?:{Gap}(?:(?:{Implied})(?!\S)"
        + $@"|(?:--bind|-B)(?:=|{Gap})(?<bind>{Word})|--env(?:=|{Gap})(?<env>[\w]+=[^\s,]*)(?!\S)))*)"
        + $@"{Gap}(?!-)(?<image>{Word}){Gap}")]
    private static partial Regex Call();

    [GeneratedRegex($@"(?<![\w-])(?<subject>--container-image)(?:=|{Gap})(?<image>{Word})[ \t]*")]
    private static partial Regex StepOption();

    [GeneratedRegex(@"(?<![\w./-])(apptainer|singularity)(?= +(?:-\S+ +)*(?:exec|run|shell|instance|pull|build)\b)")]
    private static partial Regex AnyCall();

    [GeneratedRegex(@"--container-image\b|\benroot\b")]
    private static partial Regex Enroot();

    [GeneratedRegex(@"(?<![\w.+-])[\w.+-]*\.(?:sqsh|sqfs|squashfs)\b")]
    private static partial Regex SquashFs();

    [GeneratedRegex(@"(?<module>\bmodule +(?:load|add) +(?i:apptainer|singularity)[\w./-]*)(?=[ \t]*(?:\n|\z))")]
    private static partial Regex Module();

    [GeneratedRegex($@"^[ \t]*(?:export +)?(\w+)=({Word})", RegexOptions.Multiline)]
    private static partial Regex Assignment();

    [GeneratedRegex(@"\A\$\{?(\w+)\}?\z")]
    private static partial Regex Variable();

    [GeneratedRegex(@"\A(?!.*://)[\w./:@-]{1,250}\z")]
    private static partial Regex ImageName();

    [GeneratedRegex("\"[^\"]*\"|'[^']*'")]
    private static partial Regex Quoted();
}
