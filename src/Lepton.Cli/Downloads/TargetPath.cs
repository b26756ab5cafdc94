namespace Lepton.Cli.Downloads;

/// <summary>
/// From the name of an output, which a task has chosen, to a file below the folder that the user has chosen; never to a
/// place outside of it.
/// </summary>
internal static class TargetPath
{
    /// <summary>The file; or why there is none, in words.</summary>
    public static (string? File, string? Why) Below(string folder, string name)
    {
        if (WhyNot(folder, name) is { } why) return (null, why);
        var path = Path.Combine([folder, .. name.Split('/')]);
        return Directory.Exists(path) ? (null, $"'{path}' is a folder") : (path, null);
    }

    /// <summary>Why the way to the name does not stay in the folder; null: it does.</summary>
    public static string? WhyNot(string folder, string name)
    {
        var parts = name.Split('/');
        if (parts.Any(LeadsAway)) return "its name leads out of the folder";
        if (parts[0] == Downloader.Unfinished) return "this program keeps there what is not whole";
        var path = folder;
        foreach (var part in parts.SkipLast(1))
        {
            path = Path.Combine(path, part);
            if (new DirectoryInfo(path).LinkTarget is { } target) return $"'{path}' is a link to '{target}'";
            if (File.Exists(path)) return $"'{path}' is a file, not a folder";
        }

        return null;
    }

    private static bool LeadsAway(string part) =>
        part is "" or "." or ".." || part.Contains('\0', StringComparison.Ordinal)
        || part.Contains(Path.DirectorySeparatorChar, StringComparison.Ordinal);
}
