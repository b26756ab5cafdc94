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
    public static Conversion Convert(ReadOnlySpan<byte> content, string name) => Convert(content, name, []);

    /// <param name="content">UTF-8, or UTF-16 with its mark, of at most <see cref="SpecLimits.TextBytes"/>.</param>
    /// <param name="name">The name of the job if the file gives none.</param>
    /// <param name="arguments">What follows the name of a batch script in the call of sbatch.</param>
    public static Conversion Convert(ReadOnlySpan<byte> content, string name, IReadOnlyList<string> arguments)
    {
        var errors = new ErrorList();
        var text = TextChecks.Decode(content, errors)?.Replace("\r\n", "\n", StringComparison.Ordinal);
        try
        {
            if (text is not null && string.IsNullOrWhiteSpace(text)) throw Unknown();
            if (text is not null && TextChecks.Pass(text, errors) && !ForeignText.IsFenced(text, errors)
                && Convert(text, name, arguments, errors) is { } conversion)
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

    private static Conversion? Convert(string text, string name, IReadOnlyList<string> arguments, ErrorList errors)
    {
        var ledger = new Ledger();
        var draft = new Draft(ledger);
        IReadOnlyList<Source> roots;
        if (IsBatchScript(text))
        {
            var options = new SbatchOptions(text, ledger);
            roots = Bounded(options.All);
            new SbatchConverter(options, draft, ledger).Convert(name, arguments);
        }
        else
        {
            if (arguments.Count > 0) throw new NotConvertibleException(0, "Only a batch script takes arguments.");
            RefuseDstack(text);
            if (!ManifestOrTask().IsMatch(text)) throw Unknown();
            roots = Bounded(Documents(text, errors));
            if (errors.Any) return null;
            ConvertDocuments(roots, text, name, draft, ledger);
        }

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

    private static void RefuseDstack(string text)
    {
        if (DstackType().Match(text) is not { Success: true } type || RunOrKind().IsMatch(text)) return;
        throw new NotConvertibleException(
            text.AsSpan(0, type.Index).Count('\n') + 1,
            $"This is a {type.Groups[1].Value} of dstack, which lepton convert does not read.",
            "Write a spec: `commands` are `run.script` there, and `resources.gpu` is `resources.accelerators`.");
    }

    private static void ConvertDocuments(
        IReadOnlyList<Source> documents, string text, string name, Draft draft, Ledger ledger)
    {
        var job = documents.FirstOrDefault(ManifestConverter.Reads);
        if (job is null && documents.Any(SkyPilotConverter.Reads))
        {
            new SkyPilotFile(documents, text.Split('\n'), draft, ledger).Convert(name);
            return;
        }

        if (job is null) throw Unknown(documents.FirstOrDefault(document => document["kind"] is not null));
        foreach (var other in documents.Where(document => document != job))
        {
            var kind = other["kind"]?.Text;
            if (SkyPilotConverter.Reads(other) || kind is "Pod" or "JobSet" or [.., 'J', 'o', 'b'])
            {
                throw new NotConvertibleException(
                    other.Line, "The file has several jobs, and a spec would run only one of them.",
                    "Convert each from a file of its own.");
            }

            var what = Words.Shown(kind ?? "document");
            ledger.Dropped(other, $"This {what} is left out: a file gives one spec, from line {job.Line} here.");
        }

        new ManifestConverter(job, draft, ledger).Convert(name);
        new CommonFields(draft, ledger).NoteDefaults(text);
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
        foreach (var group in notes.GroupBy(note => note.ChangesOutcome).OrderByDescending(group => group.Key))
        {
            text.Append(group.Key ? "#\n# These can change the job's outcome:\n" : "#\n# Routine:\n");
            foreach (var note in group)
            {
                var line = note.Line > 0 ? $"line {note.Line}: {note.Text}" : note.Text;
                text.Append("# ").Append(Unprintable().Replace(line, " ")).Append('\n');
            }
        }

        return text.ToString();
    }

    [GeneratedRegex(@"^#SBATCH\b", RegexOptions.Multiline)]
    private static partial Regex Directive();

    [GeneratedRegex(@"^ *(run|kind|setup|resources) *:|""(run|kind)""\s*:|\A\s*\{", RegexOptions.Multiline)]
    private static partial Regex ManifestOrTask();

    [GeneratedRegex(
        """^type *: *["']?(task|service|dev-environment|fleet|volume|gateway)\b""", RegexOptions.Multiline)]
    private static partial Regex DstackType();

    [GeneratedRegex("^(?:run|kind) *:", RegexOptions.Multiline)]
    private static partial Regex RunOrKind();

    [GeneratedRegex(@"^---[ \t]*(?:#.*)?$", RegexOptions.Multiline)]
    private static partial Regex Separator();

    [GeneratedRegex(@"^[ \t]*[^#\s]", RegexOptions.Multiline)]
    private static partial Regex Content();

    [GeneratedRegex(@"\A\s*\{\s*""")]
    private static partial Regex Json();

    [GeneratedRegex(@"[\p{C}\p{Zl}\p{Zp}]")]
    private static partial Regex Unprintable();
}
