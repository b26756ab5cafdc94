using System.Text.RegularExpressions;

namespace Lepton.Cli.Downloads;

/// <summary>Gives the files of a download names that this system allows and can tell apart.</summary>
internal static partial class LocalNames
{
    private const int Shown = 3;

    /// <summary>Maps each path of a download to its path here, and tells the user of those that differ.</summary>
    public static Dictionary<string, string> Of(CommandContext context, IEnumerable<string> paths)
    {
        var names = Of(paths, OperatingSystem.IsWindows(), ignoresCase: !OperatingSystem.IsLinux());
        var renamed = names.Where(one => one.Key != one.Value).Select(one => $"'{one.Key}' as '{one.Value}'").ToList();
        if (renamed.Count == 0) return names;
        var more = renamed.Count > Shown ? $" and {renamed.Count - Shown} more" : "";
        context.Print.Warn($"renamed for this system: {string.Join(", ", renamed.Take(Shown))}{more}");
        return names;
    }

    /// <summary>What Windows forbids is percent-encoded. A name that is taken gets a number: <c>a~2.png</c>.</summary>
    public static Dictionary<string, string> Of(IEnumerable<string> paths, bool isWindows, bool ignoresCase)
    {
        var taken = new HashSet<string>(ignoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);
        var wanted = paths.Distinct().Order(StringComparer.Ordinal)
            .Select(path => (Path: path, Name: isWindows ? Forbidden().Replace(path, Encoded) : path)).ToList();

        // A name that needs no change goes before one that would be changed into it.
        var names = wanted.Where(one => one.Path == one.Name && taken.Add(one.Name)).ToDictionary();
        foreach (var (path, name) in wanted.Where(one => !names.ContainsKey(one.Path)))
        {
            var (free, extension) = (name, Path.GetExtension(name));
            for (var number = 2; !taken.Add(free); number++) free = $"{name[..^extension.Length]}~{number}{extension}";
            names[path] = free;
        }

        return names;
    }

    private static string Encoded(Match found) => $"%{(int)found.Value[0]:X2}";

    /// <summary>Finds reserved characters, a last dot or space, and the first letter of a device's name.</summary>
    [GeneratedRegex(
        @"[<>:""\\|?*\x00-\x1f]|(?<!(^|/)\.?)\.(?=/|\z)| (?=/|\z)"
        + @"|(?<=^|/)(?=(CON|PRN|AUX|NUL|CONIN\$|CONOUT\$|(COM|LPT)[0-9¹²³]) *(\.|/|\z)).",
        RegexOptions.IgnoreCase)]
    private static partial Regex Forbidden();
}
