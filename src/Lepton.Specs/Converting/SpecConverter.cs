using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Turns an sbatch script, a SkyPilot task, or a Kubernetes or Kubeflow job into a job spec.</summary>
/// <remarks>Every option and value of the file is in the spec, or in a note. No text makes it throw.</remarks>
public static partial class SpecConverter
{
    /// <summary>The most values or options that a file may have.</summary>
    internal const int MostValues = 5_000;

    private const int MostDocuments = 100;

    private const string Known =
        "It reads sbatch scripts, SkyPilot tasks, Kubernetes Jobs, TrainJobs, PyTorchJobs and TFJobs.";

    /// <param name="content">UTF-8, or UTF-16 with its mark, of at most <see cref="SpecLimits.TextBytes"/>.</param>
    /// <param name="name">The name of the job if the file gives none.</param>
    public static Conversion Convert(ReadOnlySpan<byte> content, string name)
    {
        var errors = new ErrorList();
        var text = TextChecks.Decode(content, errors)?.Replace("\r\n", "\n", StringComparison.Ordinal);
        try
        {
            if (text is not null && string.IsNullOrWhiteSpace(text)) throw Unknown();
            if (text is not null && TextChecks.Pass(text, errors) && !ForeignText.IsFenced(text, errors)
                && Convert(text, name, errors) is { } conversion)
            {
                return conversion;
            }

            return new Conversion(null, [], errors.ToImmutable());
        }
        catch (NotConvertibleException refusal)
        {
            return new Conversion(null, [], [refusal.Error]);
        }
    }

    private static Conversion? Convert(string text, string name, ErrorList errors)
    {
        var ledger = new Ledger();
        var draft = new Draft(ledger);
        IReadOnlyList<Source> roots;
        if (IsBatchScript(text))
        {
            var options = new SbatchOptions(text, ledger);
            roots = Bounded(options.All);
            new SbatchConverter(options, draft, ledger).Convert(name);
        }
        else
        {
            if (!ManifestOrTask().IsMatch(text)) throw Unknown();
            roots = Bounded(Documents(text, errors));
            if (errors.Any) return null;
            ConvertDocuments(roots, text, name, draft, ledger);
        }

        new CommonFields(draft, ledger).NoteDefaults();
        var spec = draft.Finish();
        var notes = ledger.Close(roots);
        var yaml = Comments(notes) + YamlWriter.Write(spec, keepsLines: true);
        return Encoding.UTF8.GetByteCount(yaml) <= SpecLimits.TextBytes
            ? new Conversion(yaml, notes, [])
            : throw new NotConvertibleException(0, "The spec and its notes would be larger than 1 MiB.");
    }

    /// <summary>A directive may also be a comment in a YAML file.</summary>
    private static bool IsBatchScript(string text) => Directive().IsMatch(text)
        && (text.StartsWith("#!", StringComparison.Ordinal) || !ManifestOrTask().IsMatch(text));

    private static void ConvertDocuments(
        IReadOnlyList<Source> documents, string text, string name, Draft draft, Ledger ledger)
    {
        var job = documents.FirstOrDefault(ManifestConverter.Reads)
            ?? documents.FirstOrDefault(SkyPilotConverter.Reads)
            ?? throw Unknown(documents.FirstOrDefault(document => document["kind"] is not null));
        if (ManifestConverter.Reads(job)) new ManifestConverter(job, draft, ledger).Convert(name);
        else new SkyPilotConverter(job, text.Split('\n'), draft, ledger).Convert(name);
        foreach (var other in documents.Where(document => document != job))
        {
            var what = Words.Shown(other["kind"]?.Text ?? "document");
            ledger.Dropped(other, $"This {what} is left out: a file gives one spec, from line {job.Line} here.");
        }
    }

    private static NotConvertibleException Unknown(Source? manifest = null) =>
        manifest?["apiVersion"]?.Text?.StartsWith("lepton", StringComparison.Ordinal) == true
            ? new(manifest.Line, "This is a job spec already.", "Use `lepton submit`.")
            : manifest?["kind"] is { Text: { } kind } field
                ? new(field.Line, $"lepton convert does not read the kind {Words.Shown(kind)}{Of(manifest)}.", Known)
                : new(0, "The text has no #SBATCH line, no `run` and no `kind`.", Known);

    private static string Of(Source manifest) =>
        manifest["apiVersion"]?.Text is { } version ? $" of {Words.Shown(version)}" : " without an apiVersion";

    private static IReadOnlyList<Source> Bounded(IReadOnlyList<Source> roots) =>
        roots.Sum(root => root.Leaves.Count()) <= MostValues
            ? roots
            : throw new NotConvertibleException(0, $"The file has more than {Words.Number(MostValues)} values.");

    /// <summary>Empty lines stand in for what precedes a document, so that its places are right.</summary>
    private static List<Source> Documents(string text, ErrorList errors)
    {
        // The parser counts these as line breaks, and editors do not: notes would name the wrong lines.
        if (text.AsSpan().IndexOfAny('\u0085', '\u2028', '\u2029') is >= 0 and var at)
        {
            throw new NotConvertibleException(
                text.AsSpan(0, at).Count('\n') + 1, $"U+{(int)text[at]:X4} is an invisible line break.", "Remove it.");
        }

        var parts = Separator().Split(text);
        if (parts.Length > MostDocuments)
        {
            throw new NotConvertibleException(0, $"The file has more than {MostDocuments} documents.");
        }

        var (documents, above) = (new List<Source>(), 0);
        foreach (var part in parts)
        {
            var placed = new string('\n', above) + part;
            above += part.AsSpan().Count('\n');
            if (!Content().IsMatch(part)) continue;
            var isJson = Json().IsMatch(part);
            var root = isJson ? JsonTree.Parse(placed, errors, relaxed: true) : YamlTree.Parse(placed, errors);
            if (root is not null) documents.Add(new Source("", "", root.Mark.Line, root));
        }

        return documents;
    }

    private static string Comments(ImmutableArray<ConversionNote> notes)
    {
        var text = new StringBuilder();
        if (!notes.IsEmpty) text.Append("# Notes of lepton convert, with the lines of the original:\n");
        foreach (var note in notes)
        {
            var line = note.Line > 0 ? $"line {note.Line}: {note.Text}" : note.Text;
            text.Append("# ").Append(Unprintable().Replace(line, " ")).Append('\n');
        }

        return text.ToString();
    }

    [GeneratedRegex(@"^#SBATCH\b", RegexOptions.Multiline)]
    private static partial Regex Directive();

    [GeneratedRegex(@"^ *(run|kind|setup|resources) *:|""(run|kind)""\s*:|\A\s*\{", RegexOptions.Multiline)]
    private static partial Regex ManifestOrTask();

    [GeneratedRegex(@"^---[ \t]*(?:#.*)?$", RegexOptions.Multiline)]
    private static partial Regex Separator();

    [GeneratedRegex(@"^[ \t]*[^#\s]", RegexOptions.Multiline)]
    private static partial Regex Content();

    [GeneratedRegex(@"\A\s*\{\s*""")]
    private static partial Regex Json();

    [GeneratedRegex(@"[\p{C}\p{Zl}\p{Zp}]")]
    private static partial Regex Unprintable();
}
