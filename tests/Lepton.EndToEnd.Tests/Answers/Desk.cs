using System.Diagnostics;

namespace Lepton.EndToEnd.Tests.Answers;

/// <summary>A folder in which somebody writes specs and types commands against a fleet.</summary>
internal sealed class Desk(IFleet fleet) : IDisposable
{
    public string Folder { get; } = Directory.CreateTempSubdirectory("lepton-e2e-answers-").FullName;

    public IFleet Fleet => fleet;

    public string In(string name) => Path.Combine(Folder, name);

    public Task<(int Exit, string Output, string Error)> Lepton(params string[] arguments) =>
        CommandLine.RunHere(fleet.Server, arguments);

    /// <summary>The output of a command that must succeed.</summary>
    public async Task<string> Says(params string[] arguments)
    {
        var (exit, output, error) = await Lepton(arguments);
        Assert.True(exit == 0, error);
        return output;
    }

    /// <summary>Submits a job of small tasks, and gives its id.</summary>
    public async Task<string> Submit(string kind, string fields, string resources = "{cpus: 0.05, memory: 32MiB}")
    {
        var spec = $"apiVersion: lepton.dev/v1\nkind: {kind}\nname: answers\nresources: {resources}\n{fields}";
        await File.WriteAllTextAsync(In("spec.yaml"), spec);
        return (await Says("submit", In("spec.yaml"), "-o", "name")).Trim();
    }

    /// <summary>The same, when the job has ended with this exit code of <c>lepton wait</c>.</summary>
    public async Task<string> Run(string kind, string fields, int exit = 0)
    {
        var job = await Submit(kind, fields);
        var waited = await Lepton("wait", job);
        Assert.True(waited.Exit == exit, waited.Error);
        return job;
    }

    /// <summary>Runs a line in which <c>lepton</c> is the real program, with real pipes.</summary>
    public async Task<(string Output, string Error)> Shell(string line)
    {
        var lepton = $"lepton() {{ dotnet '{Programs.Cli}' --server {fleet.Server} --timeout 3m \"$@\"; }}";
        var start = new ProcessStartInfo("sh", ["-c", $"exec </dev/null; {lepton}; {line}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Folder,
        };
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (await output, await error);
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
