namespace Lepton.Agent.Devices.Grants;

/// <summary>Lets a process task load the driver that its agent has found outside the system's folders.</summary>
internal static class DriverFolders
{
    public const string Variable = "LD_LIBRARY_PATH";

    /// <param name="libraries">Each as the agent loads it: a path, or a name that is searched.</param>
    /// <param name="searched">The agent's own <see cref="Variable"/>.</param>
    public static List<string> Of(IEnumerable<string> libraries, string? searched)
    {
        var folders = (searched ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries);
        var files = libraries.SelectMany(library => library.Contains('/', StringComparison.Ordinal)
            ? [library]
            : folders.Select(folder => Path.Combine(folder, library)).Where(File.Exists).Take(1));

        // A folder of the system would come before the libraries that an environment brings.
        return [.. files.Select(file => Path.GetDirectoryName(Path.GetFullPath(file))!).Distinct()
            .Where(folder => !File.Exists(Path.Combine(folder, "libc.so.6")))];
    }

    /// <summary>The folders that the spec names come first.</summary>
    public static void AddTo(IDictionary<string, string> variables, IReadOnlyList<string> folders)
    {
        if (folders.Count == 0) return;
        var own = variables.TryGetValue(Variable, out var path) && path.Length > 0 ? path.Split(':') : [];
        variables[Variable] = string.Join(':', own.Union(folders));
    }
}
