using Lepton.Agent.Data;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>
/// What of the output folder is kept, by the patterns of the spec, and what is to be told of the rest.
/// </summary>
/// <param name="Names">Files to keep, in order.</param>
/// <param name="Missing">Declared outputs of which there is nothing: the task has not done what it said. In
/// words.</param>
/// <param name="Passed">What patterns name and cannot be kept, without anything being lost by it. In words.</param>
/// <param name="Unnamed">Files that no pattern names, in order.</param>
internal sealed record OutputFiles(
    IReadOnlyList<string> Names,
    IReadOnlyList<string> Missing,
    IReadOnlyList<string> Passed,
    IReadOnlyList<string> Unnamed)
{
    /// <summary>So many files of one attempt are kept.</summary>
    public const int FilesAtMost = 100_000;

    /// <summary>Most names in one sentence.</summary>
    private const int NamesShown = 10;

    private const int NameShown = 100;

    public static readonly OutputFiles None = new([], [], [], []);

    /// <summary>The patterns of which there is nothing at all.</summary>
    public IReadOnlyList<string> Lacking { get; private init; } = [];

    /// <param name="entries">What lies in the output folder.</param>
    /// <param name="declared">The patterns of the spec.</param>
    /// <param name="mayLack">Another task writes them: only what is there and lost is missing.</param>
    public static OutputFiles Choose(
        IReadOnlyList<FolderEntry> entries, IEnumerable<string> declared, bool mayLack = false)
    {
        var patterns = declared.Select(p => PatternOf(p, entries)).ToList();
        var satisfied = new bool[patterns.Count];
        var lost = new string?[patterns.Count];
        var (names, passed, unnamed) = (new List<string>(), new List<string>(), new List<string>());
        foreach (var entry in entries.OrderBy(e => e.Name, StringComparer.Ordinal))
        {
            var plain = RawName.ForPatterns(entry.Name);
            var isNamed = false;
            for (var i = 0; i < patterns.Count; i++)
            {
                if (!patterns[i].Matches(plain) && !(plain != entry.Name && patterns[i].Matches(entry.Name))) continue;
                isNamed = true;
                if (entry.IsLoss) lost[i] ??= $"'{Shown(entry.Name)}' is {entry.Why}";
                else satisfied[i] = true;
            }

            if (entry.Why is not null && isNamed) passed.Add($"'{Shown(entry.Name)}' is {entry.Why}");
            else if (entry.Why is null) (isNamed ? names : unnamed).Add(entry.Name);
        }

        var (missing, lacking) = (new List<string>(), new List<string>());
        string? there = null;
        for (var i = 0; i < patterns.Count; i++)
        {
            if (satisfied[i]) continue;
            var why = lost[i];
            if (why is null) lacking.Add(patterns[i].Text);
            if (why is null && mayLack) continue;
            if (why is null && there is null)
            {
                var listing = Listing([.. names.Concat(unnamed).Order(StringComparer.Ordinal)]);
                why = there = $"LEPTON_OUTPUT_DIR holds {listing}";
            }

            missing.Add($"declared output '{patterns[i].Text}' was not written{(why is null ? "" : $"; {why}")}");
        }

        if (names.Count > FilesAtMost)
        {
            missing.Add(
                $"{names.Count} files match the declared outputs, the first {FilesAtMost} are kept. "
                + "Pack them into archives.");
            var first = names.OrderByDescending(n => patterns.Exists(p => p.Names(n))).Take(FilesAtMost);
            names = [.. first.Order(StringComparer.Ordinal)];
        }

        return new OutputFiles(names, missing, passed, unnamed) { Lacking = lacking };
    }

    private static OutputPattern PatternOf(string text, IReadOnlyList<FolderEntry> entries)
    {
        var pattern = new OutputPattern(text);
        var namesFile = entries.Any(e => e.Why is null && pattern.Matches(RawName.ForPatterns(e.Name)));
        return namesFile ? pattern : new OutputPattern(text, withFolders: true);
    }

    /// <summary>Names for a sentence: some of them, and how many more.</summary>
    public static string Listing(IReadOnlyList<string> names)
    {
        if (names.Count == 0) return "nothing";
        var shown = string.Join(", ", names.Take(NamesShown).Select(Shown));
        return names.Count > NamesShown ? $"{shown} and {names.Count - NamesShown} more" : shown;
    }

    /// <summary>A name may hold what steers a terminal, and may be long.</summary>
    public static string Shown(string name)
    {
        var harmless = name.Any(char.IsControl) ? new string([.. name.Select(c => char.IsControl(c) ? '?' : c)]) : name;
        return harmless.Length > NameShown ? harmless[..NameShown] + "..." : harmless;
    }
}
