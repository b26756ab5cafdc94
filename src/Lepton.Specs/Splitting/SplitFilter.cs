using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Applies <c>split.include</c> and <c>split.exclude</c> to the objects of prefixes.</summary>
internal static class SplitFilter
{
    public static readonly ListShape<string> Globs =
        new(new TextShape("a glob", 200, Check), 1, 32, "globs") { Single = ListShape<string>.One };

    /// <param name="list">Before the submit, it still has the prefixes in place of their objects.</param>
    public static ValueList<InputDocument>? Apply(
        SplitDocument? split, ValueList<InputDocument>? list, SpecPath task, SplitScope scope)
    {
        if (list?.Any(input => input.Include is not null) == true)
        {
            scope.Add(task.Field("split"), "is by an input with include.", "Move the globs to split.include.");
        }

        if (split is null or { Include: null, Exclude: null }) return list;
        var path = task.Field("split").Field(split.Include is null ? "exclude" : "include");
        if (list?.FirstOrDefault(input => input.PrefixLength > 0) is not { } first)
        {
            if (list?.Any(StoreInputs.IsPrefix) == true) return list;
            scope.Add(path, "filters the objects of a prefix, and the task is split by none.", "Remove it.");
            return list;
        }

        // Spark writes folders with names such as table.csv, whose markers *.csv must not include.
        var include = split.Include?.Select(glob => OutputPattern.OfKeys(glob, glob.EndsWith('/'))).ToList();
        var exclude = split.Exclude?.Select(glob => OutputPattern.OfKeys(glob, withFolders: true)).ToList();
        ValueList<InputDocument> kept = [.. list.Where(input => input.PrefixLength == 0 || Passes(KeyOf(input)))];
        if (kept.Count > 0) return kept;
        scope.Add(
            path,
            $"leaves none of the {Words.Number(list.Count)} objects.",
            $"Globs match keys below the prefix, such as {Words.Shown(KeyOf(first))}.");
        return list;

        bool Passes(string key) =>
            include?.Exists(glob => glob.Matches(key)) != false && exclude?.Exists(glob => glob.Matches(key)) != true;
    }

    public static string KeyOf(InputDocument input) =>
        new InputRef(input.Uri, null, 0) { PrefixLength = input.PrefixLength }.Key;

    private static TextProblem? Check(string glob, Scope scope) =>
        glob.Trim('/') is "" or ['!', ..] || glob.AsSpan().ContainsAny("[{\\")
            ? new TextProblem("is not a supported glob.", "Use *, ** and ?, and a list for alternatives.")
            : null;
}
