using System.Globalization;

namespace Lepton.Specs;

/// <summary>
/// A value of the file that is converted. Reading it settles nothing: only a field of the <see cref="Draft"/> or a note
/// of the <see cref="Ledger"/> does, and whatever is unsettled at the end is reported.
/// </summary>
internal sealed class Source
{
    private readonly SpecNode node;

    public Source(string name, string path, int line, SpecNode node)
    {
        (Name, Path, Line, this.node) = (name, path, line, node);
        var prefix = path.Length > 0 ? path + "." : "";
        Children =
        [
            .. node.Fields.Select(f => new Source(f.Name, prefix + Words.Shown(f.Name), f.Mark.Line, f.Value)),
            .. node.Items.Select((item, i) => new Source("", $"{path}[{i}]", item.Mark.Line, item)),
        ];
    }

    public string Name { get; }

    public string Path { get; }

    public int Line { get; }

    public int LastLine => Children.Select(child => child.LastLine).Append(Line).Max();

    /// <summary>Where the value begins, which may be below its name.</summary>
    public SpecMark Mark => node.Mark;

    /// <summary>The value with all its parts.</summary>
    public SpecNode Node => node;

    public NodeKind Kind => node.Kind;

    /// <summary>The letters of a scalar; null for a list, a map and a missing value.</summary>
    public string? Text => node.IsScalar ? node.Text : null;

    public int? Count =>
        int.TryParse(Text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;

    public IReadOnlyList<Source> Children { get; }

    public IEnumerable<Source> Fields => Kind == NodeKind.Map ? Children : [];

    public IReadOnlyList<Source> Items => Kind == NodeKind.List ? Children : [];

    public IEnumerable<Source> Leaves => Children.Count == 0 ? [this] : Children.SelectMany(child => child.Leaves);

    public Source? this[string name] => Fields.FirstOrDefault(child => child.Name == name);

    public bool Is(params string[] texts) => texts.Contains(Text, StringComparer.OrdinalIgnoreCase);
}
