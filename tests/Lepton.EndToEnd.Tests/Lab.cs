using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>Machines with addresses of their own on this one, by <c>infra/lab/lab.sh</c>.</summary>
internal sealed class Lab : IAsyncDisposable
{
    private readonly string _name = $"t{Environment.ProcessId}";
    private readonly string _certificates;

    private Lab(string certificates) => _certificates = certificates;

    private string Home => Path.Combine(Path.GetTempPath(), $"lepton-lab-{_name}");

    /// <summary>An empty lab; skips the test where none can be made.</summary>
    /// <param name="certificates">How long certificates last.</param>
    /// <param name="delays">Does the test delay packets?</param>
    public static async Task<Lab> Open(string certificates = "30d", bool delays = false)
    {
        var lab = new Lab(certificates);
        var (exit, _, why) = await lab.Run(delays ? ["check", "delay"] : ["check"]);
        Assert.SkipWhen(exit != 0, why.Trim());
        return lab;
    }

    /// <summary>What it prints on stdout.</summary>
    public async Task<string> Do(params string[] words)
    {
        var (exit, output, error) = await Run(words);
        if (exit != 0) Assert.Fail($"{string.Join(' ', words)} ends with {exit}.\n{output}{error}\n{Logs()}");
        return output;
    }

    public Task<string> On(string machine, string command) => Do("on", machine, "sh", "-c", command);

    /// <summary>Asks the region on that machine again and again until its answer is as awaited.</summary>
    public async Task Until(string machine, string path, Predicate<string> awaited)
    {
        using var limit = new CancellationTokenSource(Fleet.Patience);
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (true)
        {
            var (_, output, error) = await Run("ask", machine, path);
            if (awaited(output)) return;
            if (limit.IsCancellationRequested) Assert.Fail($"{path} on {machine} says at last:\n{output}{error}\n{Logs()}");
            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    /// <summary>When the certificate ends that a region has now.</summary>
    public DateTime CertificateOf(string region)
    {
        using var papers = JsonDocument.Parse(File.ReadAllText(Path.Combine(Home, region, "data", "identity", "papers.json")));
        using var certificate = X509Certificate2.CreateFromPem(papers.RootElement.GetProperty("certificate").GetString());
        return certificate.NotAfter.ToUniversalTime();
    }

    public async ValueTask DisposeAsync() => await Run("down");

    private string Logs() => !Directory.Exists(Home) ? "" : string.Concat(Directory.GetDirectories(Home)
        .Select(machine => (Name: Path.GetFileName(machine), Log: Path.Combine(machine, "log"))).Where(m => File.Exists(m.Log))
        .Select(m => $"== {m.Name}\n{string.Join('\n', File.ReadLines(m.Log).TakeLast(12))}\n"));

    private async Task<(int Exit, string Output, string Error)> Run(params string[] words)
    {
        var start = new ProcessStartInfo("bash") { RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false };
        start.ArgumentList.Add(RepositoryRoot.PathOf("infra", "lab", "lab.sh"));
        foreach (var word in words) start.ArgumentList.Add(word);
        start.Environment["LEPTON_LAB"] = _name;
        start.Environment["LEPTON_LAB_CERTIFICATES"] = _certificates;
        start.Environment["LEPTON_LAB_PROGRAM"] = Programs.Cli;
        using var process = Process.Start(start)!;
        var (output, error) = (new StringBuilder(), new StringBuilder());
        var both = Task.WhenAll(Read(process.StandardOutput, output), Read(process.StandardError, error));
        await process.WaitForExitAsync();
        // What it has left in the background writes to logs; nothing more comes here.
        await TaskWait.EndsWithin(both, TimeSpan.FromSeconds(5));
        return (process.ExitCode, output.ToString(), error.ToString());
    }

    private static async Task Read(StreamReader from, StringBuilder to)
    {
        while (await from.ReadLineAsync() is { } line) to.AppendLine(line);
    }
}
