using System.Collections.Immutable;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Lepton.Specs;

/// <summary>
/// YAML text to a tree, on the parser's events: no object is built by YAML's own rules, so nothing in the text can choose a type.
/// Aliases are written out, within a limit. Tags, a second document, duplicate names and deep nesting are refused.
/// </summary>
internal sealed partial class YamlTree
{
    private readonly Parser parser;
    private readonly ErrorList errors;
    private readonly SpecMark? origin;
    private readonly Dictionary<string, SpecNode> anchors = new(StringComparer.Ordinal);
    private int repeated;

    private YamlTree(string text, ErrorList errors, SpecMark? origin)
    {
        parser = new Parser(new Scanner(new StringReader(text)));
        this.errors = errors;
        this.origin = origin;
    }

    /// <summary>
    /// The tree, or null and at least one error. <paramref name="origin"/> replaces all places, for overrides.
    /// </summary>
    public static SpecNode? Parse(string text, ErrorList errors, SpecMark? origin = null)
    {
        var tree = new YamlTree(text, errors, origin);
        try
        {
            return tree.Document();
        }
        catch (DepthException e)
        {
            errors.Add(SpecPath.Root, e.Mark, $"Lists and maps are nested deeper than {SpecLimits.Depth}.",
                "Flatten them.");
        }
        catch (YamlException e)
        {
            var tab = e.Message.Contains(" tab", StringComparison.Ordinal) ? TabBehind(text, e.Start) : null;
            var hint = tab is not null ? "Replace the tab with spaces."
                : ForeignText.FalseBlank(text) is (var line, var blank)
                    ? $"Replace U+{(int)blank:X4} in line {line} with a space: it is a non-breaking space or the like."
                : HintFor(text, e.Start);
            errors.Add(SpecPath.Root, tree.MarkOf(tab ?? e.Start), $"Not valid YAML: {Sentence(e.Message)}", hint);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or FormatException or IndexOutOfRangeException or OverflowException)
        {
            // The YAML scanner meets broken text with these as well; to whoever wrote the text they all mean the same.
            errors.Add(SpecPath.Root, tree.MarkOf(tree.parser.Current?.End ?? Mark.Empty), "Not valid YAML here or shortly after.");
        }

        return null;
    }

    private SpecNode? Document()
    {
        parser.Consume<StreamStart>();
        if (!parser.TryConsume<DocumentStart>(out _))
        {
            errors.Add(SpecPath.Root, origin ?? default, "The text holds no document.",
                "Begin with `apiVersion: lepton.dev/v1`.");
            return null;
        }

        var root = Node(SpecPath.Root, 1);
        parser.Consume<DocumentEnd>();
        if (parser.TryConsume<DocumentStart>(out var second) && !EndsHere())
            errors.Add(SpecPath.Root, MarkOf(second.Start), "A second document begins here; a spec is one document.",
                "Submit them one by one.");
        return root;
    }

    /// <summary>Nothing stands behind the last <c>---</c>.</summary>
    private bool EndsHere() =>
        parser.TryConsume<Scalar>(out var nothing) && nothing is { Value: "", Style: ScalarStyle.Plain } && parser.TryConsume<DocumentEnd>(out _) && parser.Accept<StreamEnd>(out _);

    private SpecNode Node(SpecPath path, int depth)
    {
        var at = parser.Consume<ParsingEvent>();
        var mark = MarkOf(at.Start);
        if (at is not Scalar && depth > SpecLimits.Depth) throw new DepthException(mark);
        if (at is AnchorAlias alias) return Repeated(alias.Value.Value, path, mark, depth);
        if (at is NodeEvent { Tag.IsEmpty: false } tagged)
            errors.Add(path, mark, $"Tag {Words.Shown(tagged.Tag.Value)}: tags are not allowed.", "Remove it.");
        var node = at switch
        {
            Scalar scalar => OfScalar(scalar, mark),
            SequenceStart => List(path, mark, depth),
            MappingStart => Map(path, mark, depth),
            _ => throw new YamlException(at.Start, at.End, "A value is missing here."),
        };
        if (at is NodeEvent { Anchor.IsEmpty: false } named) anchors[named.Anchor.Value] = node;
        return node;
    }

    /// <summary>The value that an alias stands for, as if it were written out. How much that comes to is bounded: nine aliases of nine aliases are many.</summary>
    private SpecNode Repeated(string name, SpecPath path, SpecMark mark, int depth)
    {
        if (!anchors.TryGetValue(name, out var known))
        {
            errors.Add(
                path, mark, $"Alias *{Words.Shown(name)}: there is no anchor &{Words.Shown(name)} before it.",
                $"For a literal asterisk, put it in quotes: \"*{Words.Shown(name)}\".");
            return new SpecNode(NodeKind.Refused, mark);
        }

        repeated += SizeOf(known, depth, SpecLimits.RepeatedByAliases - repeated, mark);
        if (repeated <= SpecLimits.RepeatedByAliases) return known with { Mark = mark };
        errors.Add(
            SpecPath.Root, mark,
            $"Aliases repeat more than {Words.Number(SpecLimits.RepeatedByAliases)} characters and values.",
            "Use split and grid instead.");
        return new SpecNode(NodeKind.Refused, mark);
    }

    /// <summary>Characters and values, counted until there are more than asked for.</summary>
    private static int SizeOf(SpecNode node, int depth, int most, SpecMark mark)
    {
        if (depth > SpecLimits.Depth && node.Kind is NodeKind.List or NodeKind.Map) throw new DepthException(mark);
        var size = 1 + node.Text.Length;
        for (var i = 0; i < node.Items.Length && size <= most; i++) size += SizeOf(node.Items[i], depth + 1, most - size, mark);
        for (var i = 0; i < node.Fields.Length && size <= most; i++) size += node.Fields[i].Name.Length + SizeOf(node.Fields[i].Value, depth + 1, most - size, mark);
        return size;
    }

    private SpecNode List(SpecPath path, SpecMark mark, int depth)
    {
        var items = ImmutableArray.CreateBuilder<SpecNode>();
        while (!parser.TryConsume<SequenceEnd>(out _)) items.Add(Node(path.Item(items.Count), depth + 1));
        return new SpecNode(NodeKind.List, mark) { Items = items.ToImmutable() };
    }

    private SpecNode Map(SpecPath path, SpecMark mark, int depth)
    {
        var fields = ImmutableArray.CreateBuilder<SpecField>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        var merged = new List<SpecField>();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            var key = Node(path, depth + 1);
            var at = path.Field(key.Text);
            var value = Node(at, depth + 1);
            if (!key.IsSpelled) Refuse(key, path);
            else if (key.Text == "<<" && value.Kind is NodeKind.Map) merged.AddRange(value.Fields);
            else if (key.Text == "<<" && value.Kind is NodeKind.List) merged.AddRange(value.Items.SelectMany(i => i.Fields));
            else if (names.Add(key.Text)) fields.Add(new SpecField(key.Text, key.Mark, value));
            else if (!errors.Full) errors.Add(at, key.Mark, $"{at} appears twice.", "Remove one of them.");
        }

        // What the map says itself comes first, then the earlier of those that it takes in.
        foreach (var field in merged)
        {
            if (names.Add(field.Name)) fields.Add(field);
        }

        return new SpecNode(NodeKind.Map, mark) { Fields = fields.ToImmutable() };
    }

    private void Refuse(SpecNode key, SpecPath path)
    {
        if (key.Kind != NodeKind.Refused)
            errors.Add(path, key.Mark, $"{Words.Shown(key)} cannot be a name.",
                key.Kind == NodeKind.Map
                    ? "Put {{ }} in quotes. If it belongs to a template, fill that in first."
                    : "A value may be missing, or there may be an extra colon.");
    }

    private static SpecNode OfScalar(Scalar scalar, SpecMark mark)
    {
        // The spelling stays whatever the kind: True among arguments is those four letters.
        var kind = scalar.Style != ScalarStyle.Plain ? NodeKind.Text : scalar.Value switch
        {
            "" or "~" or "null" or "Null" or "NULL" => NodeKind.Null,
            "true" or "True" or "TRUE" or "false" or "False" or "FALSE" => NodeKind.Boolean,
            var value when value.Length <= 64 && JsonNumber().IsMatch(value) => NodeKind.Number,
            _ => NodeKind.Text,
        };
        return new SpecNode(kind, mark) { Text = scalar.Value };
    }

    private SpecMark MarkOf(Mark mark) => origin ?? new SpecMark((int)mark.Line, (int)mark.Column);

    private static string Sentence(string message)
    {
        var text = Words.Line(message);
        return text.EndsWith('.') ? text : text + ".";
    }

    /// <summary>What people most often type on the line that the parser stumbles over; null: nobody can tell.</summary>
    private static string? HintFor(string text, Mark at)
    {
        var lines = text.Split('\n');
        if (at.Line < 1 || at.Line > lines.Length) return null;
        var line = lines[(int)at.Line - 1];
        if (WideColon().IsMatch(text)) return "Replace U+FF1A, a wide colon, with a colon and a space.";
        if (line.Contains("{{", StringComparison.Ordinal))
        {
            return "{{ }} may belong to a template that must be filled in first.";
        }

        return line.AsSpan(Math.Min(line.Length, Math.Max(0, (int)at.Column - 1))).StartsWith(": ", StringComparison.Ordinal)
            ? "Put the value in quotes: a colon followed by a space ends a name."
            : null;
    }

    /// <summary>
    /// The parser places a forbidden tab at the beginning of the map around it; people look for the tab.
    /// </summary>
    private static Mark? TabBehind(string text, Mark start)
    {
        var lines = text.Split('\n');
        for (var i = (int)start.Line - 1; i < lines.Length; i++)
        {
            var indent = lines[i].Length - lines[i].TrimStart(' ', '\t').Length;
            var tab = lines[i].AsSpan(0, indent).IndexOf('\t');
            if (tab >= 0) return new Mark(0, i + 1, tab + 1);
        }

        return null;
    }

    /// <summary>
    /// What JSON also takes as a number: <c>05</c>, <c>.5</c>, <c>0x1f</c> and <c>1_000</c> stay text.
    /// </summary>
    [GeneratedRegex(@"\A-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?\z", RegexOptions.CultureInvariant)]
    internal static partial Regex JsonNumber();

    [GeneratedRegex(@"^ *[\w.]+\uff1a", RegexOptions.Multiline)]
    private static partial Regex WideColon();

    private sealed class DepthException(SpecMark mark) : Exception
    {
        public SpecMark Mark { get; } = mark;
    }
}
