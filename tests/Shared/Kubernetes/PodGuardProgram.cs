namespace Lepton.Tests.Shared;

/// <summary>The static guard of pods, compiled on first use.</summary>
internal static class PodGuardProgram
{
    private static readonly Lazy<Task<string>> s_path = new(Publish);

    public static Task<string> Path() => s_path.Value;

    private static async Task<string> Publish()
    {
        var folder = Directory.CreateDirectory(RepositoryRoot.PathOf("artifacts", "pod-guard")).FullName;
        string[] publish =
        [
            "flock", folder, "dotnet", "publish", "src/Lepton.PodGuard", "-c", "Release", "--artifacts-path", folder,
            "--disable-build-servers", "-o", $"{folder}/out",
        ];
        (await CommandResult.Of(publish)).OrThrow();
        return $"{folder}/out/lepton-pod-guard";
    }
}
