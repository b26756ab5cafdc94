using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Server.Environments;

/// <summary>Finds the files that a build reads: its own, and what these name, such as local wheels.</summary>
internal sealed partial class SetupInputs(FileListing files)
{
    /// <summary>The files in which uv looks for its settings.</summary>
    public static readonly string[] UvSettings = ["pyproject.toml", "uv.toml", ".python-version"];

    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);

    /// <summary>The hash of each file, by name.</summary>
    public SortedDictionary<string, string> Hashes { get; } = new(StringComparer.Ordinal);

    /// <summary>The texts that were read for further names.</summary>
    public List<string> Texts { get; } = [];

    public void Add(string? path)
    {
        if (path is null || !_seen.Add(path)) return;
        foreach (var (name, hash) in files.At(path)) Hashes[name] = hash;
        if (TaskSetup.KindOf(path) is not { } kind || !files.HasFile(path)) return;
        var (text, folder) = (files.TextOf(path), FileListing.FolderOf(path));
        if (kind == SetupKind.Script)
        {
            AddScript(text);
            return;
        }

        Texts.Add(text);
        foreach (var named in kind == SetupKind.UvLock ? OfLock(text) : OfRequirements(text))
        {
            // Installers differ in which folder they take a relative path from.
            Add(FileListing.Join(folder, named));
            if (kind != SetupKind.UvLock) Add(FileListing.Join("", named));
        }
    }

    /// <summary>Each word of a script that names one of the files counts.</summary>
    public void AddScript(string script)
    {
        Texts.Add(script);
        foreach (var line in Lines(script))
        {
            var installs = line.Contains("install", StringComparison.Ordinal);
            foreach (Match word in ShellWord().Matches(line))
            {
                if (FileListing.Join("", word.Value) is { } path && (path.Length > 0 || installs)) Add(path);
            }
        }
    }

    /// <summary>The project itself is not installed, so its code is no part of the environment.</summary>
    private static IEnumerable<string> OfLock(string text) =>
        LockSource().Matches(text).Select(found => found.Groups[1].Value).Where(path => path != ".").Distinct()
            .Concat(UvSettings);

    private static IEnumerable<string> OfRequirements(string text) =>
        from line in Lines(text)
        let found = LocalRequirement().Match(line)
        where found.Success
        select found.Groups["path"].Value;

    private static IEnumerable<string> Lines(string text) =>
        text.Split('\n').Select(line => Comment().Replace(line, "").Trim());

    [GeneratedRegex(@"(^|\s)#.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"[\w.+@/-]+")]
    private static partial Regex ShellWord();

    [GeneratedRegex("(?:editable|directory|path|registry) = \"([^\":]+)\"")]
    private static partial Regex LockSource();

    [GeneratedRegex(
        """
        ^(-\s+)?["']?(
            (-[rcfei]|--(requirement|constraint|find-links|editable|(extra-)?index-url))[\s=]*
          | [\w.\[\],-]+\s*@\s*
          | (?=\.|\S*/|\S+\.(whl|tar\.gz|zip)\b)
        )(file:(//)?)?(?<path>[^\s;\["']+)
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000)]
    private static partial Regex LocalRequirement();
}
