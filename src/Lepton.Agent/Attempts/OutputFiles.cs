using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>What the patterns of a spec name in the output folder, and what they miss there.</summary>
/// <param name="Named">The entries that a pattern names.</param>
/// <param name="Missing">Says of each declared output that was not written why.</param>
/// <param name="Lacking">The patterns of which there is nothing at all.</param>
internal sealed record OutputFiles(HashSet<string> Named, IReadOnlyList<string> Missing, IReadOnlyList<string> Lacking)
{
    /// <summary>Most names in one sentence.</summary>
    private const int NamesShown = 10;

    private const int NameShown = 100;

    /// <param name="mayLack">Another task writes them: only what is there and lost is missing.</param>
    public static OutputFiles Choose(LeftList left, IEnumerable<string> declared, bool mayLack = false)
    {
        var (named, missing, lacking) = (new HashSet<string>(), new List<string>(), new List<string>());
        string? there = null;
        foreach (var pattern in declared.Select(text => new OutputPattern(text, withFolders: true)))
        {
            var entries = left.Entries.Where(entry => Matches(pattern, entry.Name)).ToList();
            var others = left.LeftOut.Where(one => Matches(pattern, one.Name)).ToList();
            named.UnionWith(entries.Select(entry => entry.Name).Concat(others.Select(one => one.Name)));
            if (entries.Exists(entry => entry.Target is null) || others.Exists(one => !one.IsLoss)) continue;
            var why = entries is [var link, ..]
                ? $"'{Shown(link.Name)}' is a link to {Shown(link.Target!)}, which is no file of the task"
                : others is [var lost, ..] ? $"'{Shown(lost.Name)}' is {lost.Why}" : null;
            if (why is null) lacking.Add(pattern.Text);
            if (why is null && mayLack) continue;
            if (why is null && there is null)
            {
                var files = left.Entries.Where(entry => entry.IsFile).Select(entry => entry.Name);
                why = there = $"LEPTON_OUTPUT_DIR holds {Listing([.. files])}";
            }

            missing.Add($"declared output '{pattern.Text}' was not written{(why is null ? "" : $"; {why}")}");
        }

        return new(named, missing, lacking);
    }

    /// <summary>Whether later steps do without this entry. They get all of a task that declares nothing.</summary>
    public bool IsUndeclared(TaskTemplate task, string name) =>
        task.Outputs.IsDefaultOrEmpty ? task is not { Map: null, Replica: null } : !Named.Contains(name);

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

    private static bool Matches(OutputPattern pattern, string name) =>
        pattern.Matches(name) || (RawName.HasBytes(name) && pattern.Matches(RawName.ForPatterns(name)));
}
