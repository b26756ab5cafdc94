namespace Lepton.Benchmarks.Training;

/// <summary>Finds PyTorch, or installs it from conda-forge into the user's cache.</summary>
internal static class TorchEnvironment
{
    /// <summary>Returns the path of torchrun.</summary>
    public static async Task<string> Torchrun(string? named)
    {
        if (named is not null)
        {
            return File.Exists(In(named)) ? In(named) : throw new UsageException($"--torch: there is no {In(named)}.");
        }

        var onPath = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
            .Select(folder => Path.GetFullPath(Path.Combine(folder, "torchrun")));
        return onPath.FirstOrDefault(File.Exists) ?? In(await Installed());
    }

    private static string In(string environment) => Path.GetFullPath(Path.Combine(environment, "bin", "torchrun"));

    private static async Task<string> Installed() =>
        await CondaEnvironment.Installed("pytorch", "python=3.12", "pytorch-cpu=2", "numpy")
        ?? throw new UsageException("micromamba could not install PyTorch. Name an environment with --torch.");
}
