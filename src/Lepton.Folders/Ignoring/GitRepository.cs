using System.ComponentModel;
using System.Diagnostics;
using Lepton.Linux;

namespace Lepton.Folders.Ignoring;

/// <summary>What git knows of a repository beyond its <c>.gitignore</c> files. Git itself is asked.</summary>
/// <param name="Tracked">The paths of tracked files and of the folders above them; null: git did not answer.</param>
/// <param name="ExcludeFiles">The user's ignore file and the repository's <c>info/exclude</c>, weaker first.</param>
internal sealed record GitRepository(IReadOnlySet<string>? Tracked, IReadOnlyList<string> ExcludeFiles)
{
    public const string Folder = ".git";

    /// <summary>Git sets <c>core.ignoreCase</c> where the file system does, as on Windows and macOS.</summary>
    public bool IgnoresCase { get; private init; }

    public static GitRepository At(string top)
    {
        var configured = Ask(top, "config", "--path", "--get", "core.excludesFile");
        var local = Ask(top, "rev-parse", "--git-path", "info/exclude");
        string[] files = [Line(configured) ?? UsersFile(), Line(local) ?? $"{Folder}/info/exclude"];
        var tracked = Ask(top, "ls-files", "-z", "--cached") is { } listed ? Paths(listed) : null;
        return new(tracked, [.. files.Select(file => Path.Combine(top, file))])
        {
            IgnoresCase = Line(Ask(top, "config", "--bool", "--get", "core.ignoreCase")) == "true",
        };
    }

    private static HashSet<string> Paths(byte[] listed)
    {
        var paths = new HashSet<string>(StringComparer.Ordinal);
        foreach (var range in listed.AsSpan().Split((byte)0))
        {
            var path = RawName.ForPatterns(RawName.ToText(listed[range]));
            while (path.Length > 0 && paths.Add(path)) path = path[..Math.Max(0, path.LastIndexOf('/'))];
        }

        return paths;
    }

    private static string UsersFile() => Environment.GetEnvironmentVariable("XDG_CONFIG_HOME") is { Length: > 0 } config
        ? Path.Combine(config, "git", "ignore")
        : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".config", "git", "ignore");

    private static string? Line(byte[]? said) => said is null ? null : RawName.ToText(said).TrimEnd('\n');

    /// <returns>Null if git is not installed, or fails.</returns>
    private static byte[]? Ask(string top, params string[] arguments)
    {
        // A repository's own settings could name a monitor program, which git would start.
        var start = new ProcessStartInfo("git", ["-C", top, "-c", "core.fsmonitor=false", .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // A git hook that calls Lepton sets these for its own repository.
        foreach (var name in (string[])["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"]) start.Environment.Remove(name);
        start.Environment["GIT_CEILING_DIRECTORIES"] = Path.GetDirectoryName(top);
        try
        {
            using var git = Process.Start(start)!;
            var (said, _) = git.ReadAllBytes();
            return git.WaitForExitStatus().ExitCode == 0 ? said : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
