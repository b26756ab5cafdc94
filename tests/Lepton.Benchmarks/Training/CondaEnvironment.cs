namespace Lepton.Benchmarks.Training;

/// <summary>Installs packages from conda-forge into the user's cache, once.</summary>
internal static class CondaEnvironment
{
    /// <summary>Returns the folder of the environment; null: micromamba has failed or is missing.</summary>
    public static async Task<string?> Installed(string name, params string[] packages)
    {
        var cache = Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is [_, ..] own
            ? own
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");
        var folder = Path.Combine(cache, "lepton-tests", name);
        var complete = Path.Combine(folder, "complete");
        if (File.Exists(complete)) return folder;
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        await Console.Error.WriteLineAsync($"Installing {string.Join(' ', packages)} into {folder}.");
        string[] arguments = ["create", "-qy", "-p", folder, "-c", "conda-forge", .. packages];
        if (!await Tools.Succeeds("micromamba", arguments)) return null;
        await File.WriteAllTextAsync(complete, "");
        return folder;
    }
}
