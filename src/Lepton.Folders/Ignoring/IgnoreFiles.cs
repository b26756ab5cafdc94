using System.Collections.Immutable;
using Lepton.Linux;

namespace Lepton.Folders.Ignoring;

/// <summary>
/// What is left out of a folder: what git ignores, unless git tracks it. A deeper ignore file goes before a higher one,
/// and any <c>.leptonignore</c> before git.
/// </summary>
internal sealed record IgnoreFiles
{
    private const string OfGit = ".gitignore";
    private const string Own = ".leptonignore";

    /// <summary>The weakest come first.</summary>
    private ImmutableList<Rules> All { get; init; } = [];

    /// <summary>Steps from the first folder that counts to the packed one.</summary>
    private string[] Above { get; init; } = [];

    /// <summary>What the innermost repository tracks, and how deep its top lies.</summary>
    private (IReadOnlySet<string>? Paths, int Depth) Tracked { get; init; }

    private bool IgnoresCase { get; init; }

    /// <summary>Git ignores this folder, which is entered for the sake of its tracked files.</summary>
    private bool IsInIgnored { get; init; }

    /// <summary>The folder is in a repository of which git does not say what it tracks.</summary>
    public bool LacksGit { get; private init; }

    /// <summary>For the folder that is packed.</summary>
    public static IgnoreFiles For(string folder)
    {
        var top = new DirectoryInfo(folder);
        while (top is not null && !IsRepository(top.FullName)) top = top.Parent;
        if (top is null) return new IgnoreFiles().With(folder, []);

        var above = Steps(Path.GetRelativePath(top.FullName, folder));
        var repository = new IgnoreFiles { Above = above }.WithRepository(top.FullName, 0);
        var files = repository;
        for (var i = 0; i < above.Length; i++)
        {
            files = files.WithFiles(Path.Combine([top.FullName, .. above.Take(i)]), i);
            if (!files.IsIgnored(above.AsSpan(0, i + 1), isFolder: true)) continue;

            // Nothing above says what to do inside of a folder that it leaves out, and that is packed all the same.
            files = repository with { All = [.. repository.All.Select(rules => rules with { Depth = above.Length })] };
            break;
        }

        return files.WithFiles(folder, above.Length);
    }

    /// <summary>The same inside of a folder.</summary>
    /// <param name="folder">Where it lies.</param>
    /// <param name="path">Steps to it from the folder that is packed.</param>
    public IgnoreFiles With(string folder, IReadOnlyCollection<string> path)
    {
        var whole = Whole(path);
        var files = this with { IsInIgnored = path.Count > 0 && IsIgnored(whole, isFolder: true) };
        if (IsRepository(folder)) files = files.WithRepository(folder, whole.Length);
        return files.WithFiles(folder, whole.Length);
    }

    /// <summary>Is this left out?</summary>
    /// <param name="path">Steps from the folder that is packed.</param>
    /// <param name="isFolder">A folder, and no link to one.</param>
    public bool LeavesOut(IReadOnlyCollection<string> path, bool isFolder)
    {
        var whole = Whole(path);
        return Judged(Own, whole, isFolder) ?? (IsIgnored(whole, isFolder) && !IsTracked(whole));
    }

    /// <summary>Whether a <c>.leptonignore</c> decides on this path.</summary>
    public bool HasOwnRule(IReadOnlyCollection<string> path, bool isFolder) =>
        Judged(Own, Whole(path), isFolder) is not null;

    /// <summary>Whether a <c>!</c> rule of a <c>.leptonignore</c> lets this credential file travel.</summary>
    public bool IncludesCredentials(IReadOnlyCollection<string> path) =>
        CredentialFiles.IsIncluded(Whole(path), (steps, isFolder) => Judged(Own, steps, isFolder));

    private bool IsTracked(string[] whole) => Tracked.Paths?.Contains(string.Join('/', whole[Tracked.Depth..])) == true;

    private string[] Whole(IReadOnlyCollection<string> path) => [.. Above, .. path.Select(RawName.ForPatterns)];

    private bool IsIgnored(ReadOnlySpan<string> whole, bool isFolder) => Judged(Own, whole, isFolder)
        ?? (IsInIgnored || whole[^1] == GitRepository.Folder || Judged(OfGit, whole, isFolder) == true);

    private bool? Judged(string file, ReadOnlySpan<string> whole, bool isFolder)
    {
        for (var i = All.Count - 1; i >= 0; i--)
        {
            var (name, depth, lines, ignoresCase) = All[i];
            if (name != file || depth >= whole.Length) continue;
            var path = ignoresCase ? Array.ConvertAll(whole[depth..].ToArray(), Folded) : whole[depth..];
            for (var line = lines.Count - 1; line >= 0; line--)
            {
                if (lines[line].Matches(path, isFolder)) return !lines[line].TakesBack;
            }
        }

        return null;
    }

    private IgnoreFiles WithRepository(string top, int depth)
    {
        var git = GitRepository.At(top);
        var files = this with
        {
            Tracked = (git.Tracked, depth), LacksGit = git.Tracked is null, IgnoresCase = git.IgnoresCase,
        };
        var lists = git.ExcludeFiles.Where(File.Exists).Select(path => files.Read(OfGit, path, depth));
        return files with { All = All.AddRange(lists) };
    }

    private IgnoreFiles WithFiles(string folder, int depth)
    {
        var there = ((string[])[OfGit, Own]).Where(name => File.Exists(Path.Combine(folder, name)));
        return this with { All = All.AddRange(there.Select(name => Read(name, Path.Combine(folder, name), depth))) };
    }

    private Rules Read(string kind, string path, int depth)
    {
        using var reader = new StreamReader(FileCalls.ReadUnlocked(path));
        var lines = (IgnoresCase ? Folded(reader.ReadToEnd()) : reader.ReadToEnd()).Split('\n');
        return new Rules(kind, depth, [.. lines.Select(IgnoreRule.Of).OfType<IgnoreRule>()], IgnoresCase);
    }

    /// <summary>Git folds only the case of ASCII letters.</summary>
    private static string Folded(string text) =>
        string.Concat(text.Select(c => char.IsAsciiLetterUpper(c) ? char.ToLowerInvariant(c) : c));

    private static bool IsRepository(string folder) => Path.Exists(Path.Combine(folder, GitRepository.Folder));

    private static string[] Steps(string path) => path == "." ? [] : path.Split(Path.DirectorySeparatorChar);

    private sealed record Rules(string File, int Depth, IReadOnlyList<IgnoreRule> Lines, bool IgnoresCase);
}
