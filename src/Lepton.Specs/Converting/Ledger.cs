using System.Collections.Immutable;

namespace Lepton.Specs;

/// <summary>Accounts for every value of a converted file: it is carried over, or a note names it.</summary>
internal sealed class Ledger
{
    private const string NoCounterpart = "A spec has no field for this, or none that takes this value.";

    private readonly HashSet<Source> carried = [];
    private readonly HashSet<Source> reported = [];
    private readonly List<(Source? About, ConversionNote Note)> notes = [];
    private readonly List<(Source Copy, Source Original)> copies = [];
    private readonly Dictionary<Source, string> advice = [];

    /// <summary>Settles single values. A list or map with content stays open, so that its parts are reported.</summary>
    public void Carried(params IEnumerable<Source?> sources) => carried.UnionWith(sources.OfType<Source>());

    /// <summary>Settles a value if it is one of those that ask for what Lepton does anyway.</summary>
    public void Implied(Source? source, params string[] values)
    {
        if (source?.Is(values) == true) carried.Add(source);
    }

    /// <summary>Values of the copy that equal those of the original are carried over if those are.</summary>
    public void Repeats(Source copy, Source original) => copies.Add((copy, original));

    public void Changed(Source? source, string message) => Report(source, isDropped: false, message);

    public void Dropped(Source? source, string message) => Report(source, isDropped: true, message);

    /// <summary>Gives the words for those fields of a map of which nothing is settled in the end.</summary>
    public void Advise(Source? map, Func<string, string?> adviceOn)
    {
        foreach (var field in map?.Fields ?? [])
        {
            if (adviceOn(field.Name) is { } message) advice[field] = message;
        }
    }

    /// <summary>Reports a value that the spec reader refused, in place of what was said about it before.</summary>
    public void Refused(Source source, string message)
    {
        notes.RemoveAll(entry => entry.About == source && !entry.Note.IsDropped);
        Dropped(source, message);
    }

    /// <summary>Adds a note on a line of a script or, with line 0, on the whole file.</summary>
    public void Note(int line, bool isDropped, string subject, string message) =>
        notes.Add((null, new ConversionNote(line, line, isDropped, subject, message)));

    /// <summary>Reports all that is still open, and returns the notes in the order of the file.</summary>
    public ImmutableArray<ConversionNote> Close(IEnumerable<Source> roots)
    {
        foreach (var (copy, original) in copies) Compare(copy, original, original.Path);
        foreach (var root in roots) Sweep(root);
        return [.. notes.Select(entry => entry.Note).Distinct().OrderBy(note => note.Line)];
    }

    private void Report(Source? source, bool isDropped, string message)
    {
        if (source is null) return;
        // A change explains one value. It must not cover up parts of a map that nobody has read.
        if (isDropped) reported.UnionWith(source.Leaves);
        else reported.Add(source);
        var last = isDropped ? source.LastLine : source.Line;
        var subject = source.Path.Length > 0 ? source.Path : "document";
        notes.Add((source, new ConversionNote(source.Line, last, isDropped, subject, message)));
    }

    private bool IsSettled(Source leaf) => carried.Contains(leaf) || reported.Contains(leaf);

    private void Sweep(Source source)
    {
        if (!source.Leaves.Any(IsSettled)) Dropped(source, advice.GetValueOrDefault(source, NoCounterpart));
        else foreach (var child in source.Children) Sweep(child);
    }

    private void Compare(Source copy, Source? original, string name)
    {
        if (original is null || copy.Kind != original.Kind || copy.Text != original.Text)
        {
            Dropped(copy, $"All members of this gang follow {name}.");
            return;
        }

        if (!original.Leaves.Any(carried.Contains))
        {
            Dropped(copy, $"The same holds as for line {original.Line}.");
            return;
        }

        carried.Add(copy);
        foreach (var field in copy.Fields) Compare(field, original[field.Name], name);
        for (var i = 0; i < copy.Items.Count; i++) Compare(copy.Items[i], original.Items.ElementAtOrDefault(i), name);
        var lacks = original.Items.Count > copy.Items.Count || original.Fields.Any(field => copy[field.Name] is null);
        if (lacks) Changed(copy, $"All members get all of {original.Path}.");
    }
}
