using System.Collections.Immutable;

namespace Lepton.Specs;

/// <summary>Accounts for every value of a converted file: it is carried over, or a note names it.</summary>
/// <remarks>What is dropped changes the outcome, and what is changed does not, unless a converter says so.</remarks>
internal sealed class Ledger
{
    private const string NoCounterpart = "A spec has no field for this, or none that takes this value.";

    private readonly HashSet<Source> carried = [];
    private readonly HashSet<Source> reported = [];
    private readonly List<(Source? About, ConversionNote Note)> notes = [];
    private readonly List<(Source Copy, Source Original)> copies = [];
    private readonly Dictionary<Source, string> advice = [];
    private readonly HashSet<Source> routine = [];

    /// <summary>Settles single values. A list or map with content stays open, so that its parts are reported.</summary>
    public void Carried(params IEnumerable<Source?> sources) => carried.UnionWith(sources.OfType<Source>());

    /// <summary>Settles a value if it is one of those that ask for what Lepton does anyway.</summary>
    public void Implied(Source? source, params string[] values)
    {
        if (source?.Is(values) == true) carried.Add(source);
    }

    /// <summary>Values of the copy that equal those of the original are carried over if those are.</summary>
    public void Repeats(Source copy, Source original) => copies.Add((copy, original));

    public void Changed(Source? source, string message, bool changesOutcome = false) =>
        Report(source, isDropped: false, message, changesOutcome);

    public void Dropped(Source? source, string message, bool changesOutcome = true) =>
        Report(source, isDropped: true, message, changesOutcome);

    /// <summary>Names values without which a job has the same outcome, should they be left open.</summary>
    public void Routine(IEnumerable<Source?> sources) => routine.UnionWith(sources.OfType<Source>());

    public void Routine(Source? map, params string[] fields) => Routine(fields.Select(field => map?[field]));

    /// <summary>Gives the words for those fields of a map of which nothing is settled in the end.</summary>
    public void Advise(Source? map, Func<string, string?> adviceOn)
    {
        foreach (var field in map?.Fields ?? [])
        {
            if (adviceOn(field.Name) is { } message) advice[field] = message;
        }
    }

    /// <summary>Reports a value that the spec reader refused, in place of what was said about it before.</summary>
    public void Refused(Source source, string message, bool changesOutcome = true)
    {
        notes.RemoveAll(entry => entry.About == source && !entry.Note.IsDropped);
        Dropped(source, message, changesOutcome);
    }

    /// <summary>Adds a note on a line of a script or, with line 0, on the whole file.</summary>
    public void Note(int line, bool isDropped, string subject, string message, bool? changesOutcome = null)
    {
        var note = new ConversionNote(line, line, isDropped, subject, message);
        notes.Add((null, note with { ChangesOutcome = changesOutcome ?? isDropped }));
    }

    /// <summary>Reports all that is still open, and returns the notes in the order of the file.</summary>
    public ImmutableArray<ConversionNote> Close(IEnumerable<Source> roots)
    {
        foreach (var (copy, original) in copies) Compare(copy, original, original.Path);
        foreach (var root in roots) Sweep(root, changesOutcome: true);
        return [.. notes.Select(entry => entry.Note).Distinct().OrderBy(note => note.Line)];
    }

    private void Report(Source? source, bool isDropped, string message, bool changesOutcome)
    {
        if (source is null) return;
        // A change explains one value. It must not cover up parts of a map that nobody has read.
        if (isDropped) reported.UnionWith(source.Leaves);
        else reported.Add(source);
        var last = isDropped ? source.LastLine : source.Line;
        var subject = source.Path.Length > 0 ? source.Path : "document";
        notes.Add((source, new(source.Line, last, isDropped, subject, message) { ChangesOutcome = changesOutcome }));
    }

    private bool IsSettled(Source leaf) => carried.Contains(leaf) || reported.Contains(leaf);

    private bool IsKnown(Source source) => advice.ContainsKey(source) || routine.Contains(source);

    private bool HasKnownParts(Source source) => source.Children.Any(part => IsKnown(part) || HasKnownParts(part));

    private void Sweep(Source source, bool changesOutcome)
    {
        changesOutcome &= !routine.Contains(source);
        if (!source.Leaves.Any(IsSettled) && (IsKnown(source) || !HasKnownParts(source)))
        {
            Dropped(source, advice.GetValueOrDefault(source, NoCounterpart), changesOutcome);
            return;
        }

        foreach (var child in source.Children) Sweep(child, changesOutcome);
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
            Dropped(copy, $"The same holds as for line {original.Line}.", changesOutcome: false);
            return;
        }

        carried.Add(copy);
        foreach (var field in copy.Fields) Compare(field, original[field.Name], name);
        for (var i = 0; i < copy.Items.Count; i++) Compare(copy.Items[i], original.Items.ElementAtOrDefault(i), name);
        var lacks = original.Items.Count > copy.Items.Count || original.Fields.Any(field => copy[field.Name] is null);
        if (lacks) Changed(copy, $"All members get all of {original.Path}.", changesOutcome: true);
    }
}
