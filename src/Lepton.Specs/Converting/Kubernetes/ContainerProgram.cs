using System.Text;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Converts the command and the variables of a container, and resolves <c>$(NAME)</c> in both.</summary>
internal sealed partial class ContainerProgram(Source container, Draft draft, Ledger ledger)
{
    private const string IndexVariable = "JOB_COMPLETION_INDEX";

    private static readonly Piece s_index = new("LEPTON_INDEX", IsVariable: true);

    private readonly Dictionary<string, List<Piece>> known = new(StringComparer.Ordinal);
    private long expanded;

    public void Convert(bool isIndexed, string[] provided)
    {
        foreach (var variable in container["env"]?.Items ?? []) ConvertVariable(variable, isIndexed);
        foreach (var name in provided) known.TryAdd(name, [new Piece(name, IsVariable: true)]);
        if (isIndexed && known.TryAdd(IndexVariable, [s_index]))
        {
            draft.SetIn("run.env", IndexVariable, ForeignVariables.Index);
        }

        if (container["command"] is { Text: not null } text)
        {
            throw new NotConvertibleException(text.Line, $"{text.Path} is no list.", "Write it as a list of words.");
        }

        var command = container["command"]?.Items ?? [];
        Source[] from = [.. command, .. container["args"]?.Items ?? []];
        if (from.FirstOrDefault(word => word.Text is null) is { } odd)
        {
            throw new NotConvertibleException(odd.Line, $"{odd.Path} is no text.", "Put it in quotes.");
        }

        var words = from.Select(Expand).ToList();
        if (!words.Exists(NeedsShell))
        {
            var field = command.Count > 0 ? "run.command" : "run.args";
            if (words.Count > 0) draft.Set(field, Draft.Texts(words.Select(WithPlaceholders)), from);
            return;
        }

        if (command.Count == 0)
        {
            throw new NotConvertibleException(
                container.Line, "An argument of the image's entry point holds a variable that only a shell can read.",
                "Add `command` to the manifest. `docker inspect IMAGE` shows it as Entrypoint.");
        }

        draft.Set("run.script", $"exec {string.Join(' ', words.Select(ForShell))}\n", from);
        ledger.Changed(from[words.FindIndex(NeedsShell)], "/bin/sh starts the command, to fill in this variable.");
    }

    private static bool NeedsShell(List<Piece> word) => word.Exists(piece => piece.IsVariable && piece != s_index);

    private static string WithPlaceholders(List<Piece> word)
    {
        var (text, literal) = (new StringBuilder(), new StringBuilder());
        foreach (var piece in word)
        {
            if (piece != s_index)
            {
                literal.Append(piece.IsVariable ? $"$({piece.Text})" : piece.Text);
                continue;
            }

            text.Append(Draft.Literal(literal.ToString())).Append(ForeignVariables.Index);
            literal.Clear();
        }

        return text.Append(Draft.Literal(literal.ToString())).ToString();
    }

    private static string ForShell(List<Piece> word) => word.Count == 0 ? "''" : string.Concat(word.Select(piece =>
        piece.IsVariable ? $"\"${piece.Text}\"" : ShellQuotes.Word(piece.Text)));

    private void ConvertVariable(Source variable, bool isIndexed)
    {
        if (variable["name"] is not { Text: { } name } named) return;
        var from = variable["valueFrom"];
        if (from?["secretKeyRef"] is { } secret && secret["name"]?.Text is { } store && secret["key"]?.Text is { } key)
        {
            new CommonFields(draft, ledger).Secret(name, $"{store}-{key}", named, named, secret["name"], secret["key"]);
            if (Identifier().IsMatch(name)) known[name] = [new Piece(name, IsVariable: true)];
        }
        else if (isIndexed && from?["fieldRef"]?["fieldPath"] is { Text: { } path } field && IndexField().IsMatch(path))
        {
            draft.SetIn("run.env", name, ForeignVariables.Index, named, field);
            known[name] = [s_index];
        }
        else if (from is not null)
        {
            ledger.Dropped(variable, $"{Words.Shown(name)} comes from the cluster. Give its value in `run.env`.");
        }
        else if (variable["value"] is not { Children.Count: > 0 })
        {
            var value = variable["value"];
            known[name] = value?.Text is null ? [] : Expand(value);
            draft.SetIn("run.env", name, WithPlaceholders(known[name]), named, value);
            if (NeedsShell(known[name])) ledger.Dropped(value, "A secret is not filled into another variable.");
        }
    }

    /// <summary>As in Kubernetes, <c>$$</c> stands for <c>$</c>, and a name without a value stays as it is.</summary>
    private List<Piece> Expand(Source source)
    {
        var pieces = new List<Piece>();
        foreach (var part in Reference().Split(source.Text!).Where(part => part.Length > 0))
        {
            var name = part is ['$', '(', .. var inner, ')'] ? inner : null;
            var value = name is null ? null : known.GetValueOrDefault(name);
            pieces.AddRange(value ?? [new Piece(part == "$$" ? "$" : part, IsVariable: false)]);
            expanded += value?.Sum(piece => piece.Text.Length) ?? 0;
            if (expanded > SpecLimits.TextBytes)
            {
                throw new NotConvertibleException(source.Line, "The variables expand to more than 1 MiB.");
            }

            if (value is null && name is not null && Capitals().IsMatch(name))
            {
                ledger.Note(source.Line, isDropped: true, Words.Shown(part), "It has no value, and stays as it is.");
            }
        }

        return pieces;
    }

    [GeneratedRegex(@"(\$\$|\$\([\w.-]+\))")]
    private static partial Regex Reference();

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex Identifier();

    [GeneratedRegex(@"\A[A-Z_][A-Z0-9_]*\z")]
    private static partial Regex Capitals();

    [GeneratedRegex(@"\Ametadata\.(annotations|labels)\['batch\.kubernetes\.io/job-completion-index'\]\z")]
    private static partial Regex IndexField();

    /// <summary>Literal text, or the name of a variable whose value is known only when the task runs.</summary>
    private sealed record Piece(string Text, bool IsVariable);
}
