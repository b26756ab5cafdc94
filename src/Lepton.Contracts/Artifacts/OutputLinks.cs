using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Decides which of the files that are laid out together become symbolic links.</summary>
/// <remarks>The Python SDK has the same rule in <c>_files.py</c>.</remarks>
internal static class OutputLinks
{
    /// <summary>
    /// The links to make, each with its target. A link that has content is among them only if all that it leads to is
    /// laid out too. Otherwise its files arrive as copies.
    /// </summary>
    public static Dictionary<string, string> Of(IReadOnlyList<ArtifactRef> files)
    {
        var links = new Dictionary<string, string>(StringComparer.Ordinal);
        var all = new Lazy<HashSet<(string, string)>>(() => [.. files.Select(file => (file.Name, file.Sha256))]);
        foreach (var behind in files.Where(file => file.Via is not null).GroupBy(file => (file.Via!, file.ViaTarget)))
        {
            var (name, target) = behind.Key;
            var isWhole = behind.All(file => $"{file.Name}/".StartsWith($"{name}/", StringComparison.Ordinal)
                && all.Value.Contains((target + file.Name[name.Length..], file.Sha256)));
            if (isWhole && target is not null) links[name] = Relative(name, target);
        }

        var own = files.Where(file => file.Link is not null && !Covers(links, file)).ToList();
        foreach (var link in own) links[link.Name] = link.Link!;
        return links;
    }

    /// <summary>Whether one of the links stands in the place of the file.</summary>
    public static bool Covers(Dictionary<string, string> links, ArtifactRef file) =>
        links.ContainsKey(file.Name) || (file.Via is { } via && links.ContainsKey(via));

    /// <summary>The name to which a link leads. Null for a file, and for a link that leaves the folder.</summary>
    public static string? TargetOf(ArtifactRef link)
    {
        if (link.Link is null or ['/', ..]) return null;
        var steps = new Stack<string>(link.Name.Split('/')[..^1]);
        foreach (var step in link.Link.Split('/').Where(step => step is not ("" or ".")))
        {
            if (step != "..") steps.Push(step);
            else if (!steps.TryPop(out _)) return null;
        }

        return string.Join('/', steps.Reverse());
    }

    /// <summary>What a link of one name must say to lead to another name.</summary>
    public static string Relative(string link, string target)
    {
        var (from, to) = (link.Split('/')[..^1], target.Split('/'));
        var shared = from.Zip(to).TakeWhile(step => step.First == step.Second).Count();
        return string.Join('/', Enumerable.Repeat("..", from.Length - shared).Concat(to[shared..]));
    }
}
