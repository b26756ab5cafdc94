using Lepton.Linux;

namespace Lepton.Local.Agents;

/// <summary>The container engine that the agents of a local fleet get.</summary>
/// <param name="Name">Null: they run no images.</param>
/// <param name="Notes">Why no engine works, with the remedies.</param>
internal sealed record FoundEngine(string? Name, IReadOnlyList<string> Notes)
{
    public const string Auto = "auto", None = "none";

    public static string[] Searched { get; } = ["docker", "podman"];

    /// <summary>An engine that the user has named is not probed, because its agents wait for it to work.</summary>
    public static async Task<FoundEngine> Find(string choice, CancellationToken cancel)
    {
        if (choice != Auto) return new(choice == None ? null : choice, []);
        var installed = Array.FindAll(Searched, IsInPath);
        if (installed.Length == 0) return new(null, ["To run images, install Docker or Podman."]);
        string[] command = [.. AgentProcess.Command, "find-engine", .. installed];
        var search = await ChildProcess.Run(new(command[0], command[1..]), cancel);
        return search.ExitStatus.ExitCode == 0 && Split(search.StandardOutput) is [var name]
            ? new(name, [])
            : new(null, Split($"{search.StandardOutput}\n{search.StandardError}"));

        static string[] Split(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>The agent's options that go with this engine.</summary>
    public string[] Arguments(LocalOptions options) =>
        Name is null ? [] : ["--containers", Name, .. options.ContainerArguments];

    /// <param name="hasGpus">The fleet offers the machine's real GPUs.</param>
    public IEnumerable<string> Lines(bool hasGpus)
    {
        yield return $"Containers: {Name ?? None}";
        foreach (var note in Notes) yield return $"  {note}";
        if (hasGpus && Searched.Contains(Name) && !IsInPath("nvidia-ctk"))
        {
            yield return "  For GPUs in containers, install the NVIDIA Container Toolkit.";
        }
    }

    private static bool IsInPath(string program) =>
        Programs.Find(program, Environment.GetEnvironmentVariable("PATH")) is not null;
}
