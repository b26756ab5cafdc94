using System.Globalization;

namespace Lepton.Specs;

/// <summary>
/// The spec that a conversion builds. Each field knows the values that it came from, so that a field which the spec
/// reader refuses is left out and reported at their lines.
/// </summary>
internal sealed class Draft(Ledger ledger)
{
    /// <summary>The last step of a path whose value is added to a list.</summary>
    private const string Item = "[]";

    private static readonly string[] s_order =
    [
        "apiVersion", "kind", "name", "dependsOn", "labels", "queue", "array", "gang", "files", "inputs", "volumes",
        "setup", "resources",
    ];

    private static readonly SpecContext s_context = new() { BaseFolder = Path.GetFullPath("/") };

    private readonly List<Entry> entries = [];

    /// <summary>While it is set, programs, resources and placement go into this role of the gang.</summary>
    public string? Role { get; set; }

    /// <summary>While it is set, all fields go into this step of a job.</summary>
    public string? Step { get; set; }

    public static SpecNode Number(long number) => SpecNode.OfNumber(number.ToString(CultureInfo.InvariantCulture));

    public static SpecNode Texts(params IEnumerable<string> texts) => SpecNode.OfList(texts.Select(SpecNode.OfText));

    public static SpecNode Map(params IEnumerable<(string Name, SpecNode Value)> fields) =>
        SpecNode.OfMap(fields.Select(field => new SpecField(field.Name, default, field.Value)));

    /// <summary>A text in which the node finds no placeholder.</summary>
    public static string Literal(string text) => text.Replace("${", "$${", StringComparison.Ordinal);

    public bool Has(string path) => At(path).Any();

    public bool IsText(string path, string text) => At(path).Any(entry => entry.Value.Text == text);

    public void Set(string path, string text, params Source?[] from) => Set(path, SpecNode.OfText(text), from);

    public void Set(string path, long number, params Source?[] from) => Set(path, Number(number), from);

    public void Set(string path, SpecNode value, params Source?[] from) => Put(path.Split('.'), value, from);

    /// <summary>Sets an entry of a map whose names are the user's, and may hold dots.</summary>
    public void SetIn(string path, string name, string text, params Source?[] from) =>
        Put([.. path.Split('.'), name], SpecNode.OfText(text), from);

    public void Append(string path, SpecNode value, params Source?[] from) =>
        entries.Add(new(Scoped([.. path.Split('.'), Item]), value, [.. from.OfType<Source>()]) { IsItem = true });

    /// <summary>Copies a scalar as it is written.</summary>
    public void Copy(string path, Source? source)
    {
        if (source?.Text is not { } text) return;
        Set(path, source.Kind == NodeKind.Number ? SpecNode.OfNumber(text) : SpecNode.OfText(text), source);
    }

    public void CopyMap(string path, Source? map)
    {
        foreach (var field in map?.Fields ?? [])
        {
            if (field.Text is { } text) SetIn(path, field.Name, text, field);
        }
    }

    /// <summary>Leaves out what the reader refuses, and settles the sources of the rest.</summary>
    /// <exception cref="NotConvertibleException">The reader refuses the program, its data or its tasks.</exception>
    public SpecNode Finish()
    {
        while (true)
        {
            var root = Tree(entries.Index().OrderBy(e => Rank(e.Item.Field[0])).ToList(), 0);
            var errors = SpecReader.Read(new SpecTree(root), s_context).Errors;
            if (errors.IsEmpty)
            {
                ledger.Carried(entries.SelectMany(entry => entry.From));
                return root;
            }

            var refused = errors.Where(error => error.Line > 0).SelectMany(Refuse).ToHashSet();
            if (refused.Count == 0) throw new NotConvertibleException(0, errors[0].Message, errors[0].Hint);
            entries.RemoveAll(refused.Contains);
        }
    }

    private static int Rank(string name) =>
        Array.IndexOf(s_order, name) is >= 0 and var at ? at : s_order.Length + (name == "run" ? 1 : 0);

    /// <summary>A mark's line is the number of an entry, and its column is how much of the path counts.</summary>
    private static SpecNode Tree(List<(int Index, Entry Item)> below, int depth)
    {
        var (first, mark) = (below[0].Item, new SpecMark(below[0].Index + 1, depth));
        if (first.Path.Length == depth) return Marked(first.Value, mark);
        if (first.IsItem && first.Path.Length == depth + 1)
        {
            return SpecNode.OfList(below.Select(entry => Tree([entry], depth + 1))) with { Mark = mark };
        }

        var fields = below.GroupBy(entry => entry.Item.Path[depth], StringComparer.Ordinal)
            .Select(same => (same.Key, Value: Tree([.. same], depth + 1)))
            .Select(field => new SpecField(field.Key, field.Value.Mark, field.Value));
        var isList = first.Path[..depth] is ["gang", "roles"] or ["tasks"];
        var built = isList ? SpecNode.OfList(fields.Select(one => one.Value)) : SpecNode.OfMap(fields);
        return built with { Mark = mark };
    }

    private static SpecNode Marked(SpecNode node, SpecMark mark) => node with
    {
        Mark = mark,
        Items = [.. node.Items.Select(item => Marked(item, mark))],
        Fields = [.. node.Fields.Select(field => new SpecField(field.Name, mark, Marked(field.Value, mark)))],
    };

    private IEnumerable<Entry> At(string path)
    {
        var whole = Step is null ? path : $"tasks.{Step}.{path}";
        return entries.Where(entry => string.Join('.', entry.Path) == whole);
    }

    private string[] Scoped(string[] path) => Step is not null ? ["tasks", Step, .. path]
        : Role is not null && path[0] is "run" or "resources" or "placement" ? ["gang", "roles", Role, .. path]
        : path;

    private void Put(string[] path, SpecNode value, Source?[] from)
    {
        path = Scoped(path);
        if (entries.Find(entry => entry.Path.SequenceEqual(path)) is { } earlier)
        {
            entries.Remove(earlier);
            if (Role is not null && earlier.Value.Text == value.Text) from = [.. earlier.From, .. from];
            foreach (var source in earlier.From.Except(from))
            {
                ledger.Refused(source!, $"Another value sets {Words.Shown(string.Join('.', path))}.");
            }
        }

        entries.Add(new Entry(path, value, [.. from.OfType<Source>()]));
    }

    private List<Entry> Refuse(SpecError error)
    {
        var named = entries[error.Line - 1];
        var depth = error.Column;
        var refused = depth == named.Path.Length
            ? [named]
            : entries.FindAll(entry => entry.Path.Take(depth).SequenceEqual(named.Path.Take(depth)));
        var why = $"{error.Message} {error.Hint}".TrimEnd();
        foreach (var entry in refused)
        {
            var path = entry.Field is ["gang", "roles", _, .. var inRole] ? inRole : entry.Field;
            if (path is ["apiVersion" or "kind" or "name" or "array" or "gang" or "count" or "dependsOn", ..]
                or ["setup" or "inputs" or "volumes", ..]
                or ["run", "script" or "command" or "image" or "interpreter"])
            {
                throw new NotConvertibleException(entry.From.FirstOrDefault()?.Line ?? 0, error.Message, error.Hint);
            }

            if (entry.From.Length == 0) ledger.Note(0, isDropped: true, Words.Shown(entry.Path[^1]), why);
            foreach (var source in entry.From) ledger.Refused(source, why, changesOutcome: path[0] != "labels");
        }

        return refused;
    }

    private sealed record Entry(string[] Path, SpecNode Value, Source[] From)
    {
        public bool IsItem { get; init; }

        /// <summary>The path within its step.</summary>
        public string[] Field => Path is ["tasks", _, .. var inStep] ? inStep : Path;
    }
}
