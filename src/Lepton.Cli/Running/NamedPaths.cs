using System.Text.RegularExpressions;

namespace Lepton.Cli.Running;

/// <summary>Which files and folders of this folder a command names: they have to be where it runs.</summary>
internal static class NamedPaths
{
    /// <summary>What parts the words of a shell, and a path from the option before it.</summary>
    private static readonly char[] s_between = [
        ' ', '\t', '\n', '\r', '\'', '"', '`', ';', '|', '&', '(', ')', '<', '>', '=', ',', ':'];

    /// <param name="words">Program and arguments, or one text for a shell.</param>
    /// <param name="folder">An absolute path.</param>
    /// <returns>Paths in the folder, as they stand in it; <c>.</c> for the folder itself.</returns>
    public static IReadOnlyCollection<string> Of(IReadOnlyList<string> words, string folder)
    {
        var found = new HashSet<string>(StringComparer.Ordinal);
        var before = "";
        foreach (var word in words)
        {
            var value = word[(word.IndexOf('=', StringComparison.Ordinal) + 1)..];
            if (InFolder(value, folder) is { } whole) found.Add(whole);
            foreach (var part in word.Split(s_between, StringSplitOptions.RemoveEmptyEntries))
            {
                // Python takes -m after other letters, as in -um, and with its module attached.
                var module = before is ['-', not '-', .., 'm'] or "-m" or "--module" ? part
                    : part is ['-', 'm', _, ..] ? part[2..]
                    : null;
                var paths = module is null ? [part] : ModuleFiles(module).Append(part);
                found.UnionWith(paths.Select(path => InFolder(path, folder)).OfType<string>());
                before = part;
            }
        }

        return found;
    }

    /// <summary>Writes the paths in a word as Linux needs them, if they were typed as on Windows.</summary>
    /// <remarks>Such a path exists in the folder or begins with <c>.\</c>. Other backslashes stay.</remarks>
    public static string WithSlashes(string word, string folder)
    {
        var value = word.IndexOf('=', StringComparison.Ordinal) + 1;
        return IsPath(word[value..])
            ? word[..value] + word[value..].Replace('\\', '/')
            : Regex.Replace(
                word, @"[^\s'""`;|&()<>=,:]+", part => IsPath(part.Value) ? part.Value.Replace('\\', '/') : part.Value);

        bool IsPath(string text) => text.Contains('\\', StringComparison.Ordinal)
            && (InFolder(text.Replace('\\', '/'), folder) is not null || Regex.IsMatch(text, @"^\.\\[\w.\\-]{2,}\z"));
    }

    /// <summary><c>python -m tools.train</c> names a file or a folder of its package.</summary>
    private static IEnumerable<string> ModuleFiles(string module)
    {
        var path = module.Replace('.', '/');
        return [path, path + ".py"];
    }

    private static string? InFolder(string path, string folder)
    {
        // An absolute path is looked for on the node as it is.
        if (path.Length == 0 || path[0] == '-' || path.Contains('\0', StringComparison.Ordinal)) return null;
        if (Path.IsPathRooted(path)) return null;
        var whole = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, folder));
        if (!Path.Exists(whole)) return null;
        var name = Path.GetRelativePath(folder, whole).Replace(Path.DirectorySeparatorChar, '/');
        return name == ".." || name.StartsWith("../", StringComparison.Ordinal) ? null : name;
    }
}
