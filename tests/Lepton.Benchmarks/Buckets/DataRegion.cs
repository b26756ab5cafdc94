using System.Diagnostics;
using System.Globalization;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.LongRuns;
using Lepton.Cli.Drills;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Buckets;

/// <summary>A silo and an agent as processes. Tasks run as their team's user, so inputs are linked.</summary>
internal sealed class DataRegion : IAsyncDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly DrillFolder _folder = new(Directory.CreateTempSubdirectory("lepton-data-").FullName);
    private readonly DrillSite _site = new("us-east", ReservedPorts.Block(DrillSite.Ports));
    private readonly HttpClient _http;
    private Process _agent = null!;

    private DataRegion()
    {
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = _site.Http };
        Lepton = new HttpLepton(_http);
    }

    public HttpLepton Lepton { get; }

    public double AgentCpuMs => ProcessTimes.CpuMs(_agent.Id);

    public double AgentPeakMib => Math.Round(Number(File.ReadLines($"/proc/{_agent.Id}/status"), "VmHWM:", 1) / 1024);

    /// <param name="settings">More lines of the region file.</param>
    public static async Task<DataRegion> Start(string settings, CancellationToken cancel)
    {
        var region = new DataRegion();
        try
        {
            await region.Begin(settings, cancel);
            return region;
        }
        catch
        {
            await Console.Error.WriteLineAsync(
                region._folder.EndOf("silo.log") + region._folder.EndOf("agent.log"), CancellationToken.None);
            await region.DisposeAsync();
            throw;
        }
    }

    public async Task<string> Submit(string kind, string fields, CancellationToken cancel)
    {
        var spec = $"apiVersion: lepton.dev/v1\nkind: {kind}\nname: data\n{fields}";
        return (await Lepton.SubmitAsync(spec, new SubmitOptions(), cancel)).Job;
    }

    public Task Succeeded(string job, CancellationToken cancel) =>
        Measures.Succeeded(Lepton, job, TimeSpan.FromMilliseconds(50), cancel);

    /// <summary>The bytes of files that have passed the silo since its start.</summary>
    public async Task<double> MovedBytes(CancellationToken cancel) => Number(
        (await _http.GetStringAsync(new Uri("metrics", UriKind.Relative), cancel)).Split('\n'),
        "lepton_artifacts_moved_bytes_total",
        1);

    public async Task<int> SizeOf(string sha256, CancellationToken cancel) =>
        (await _http.GetByteArrayAsync(new Uri($"data/artifacts/{sha256}", UriKind.Relative), cancel)).Length;

    public async Task KillAgent()
    {
        _agent.Kill();
        await _agent.WaitForExitAsync();
    }

    public void StartAgent() => _agent = _folder.Start("agent.log",
    [
        "dotnet", BuiltPrograms.Agent, "--region", _site.Region, "--name", "n01", "--gateway", _site.Gateway,
        "--data", $"{_site.Http}", "--state", _folder.PathOf("node"), "--devices", "none", "--address", "127.0.0.1",
        "--cpus", "128", "--memory", "512GiB", "--team-isolation", "users",
    ]);

    public async ValueTask DisposeAsync()
    {
        await _folder.DisposeAsync();
        _http.Dispose();
    }

    private async Task Begin(string settings, CancellationToken cancel)
    {
        var file = _folder.PathOf("region.yaml");
        var text = $$"""
            region: {{_site.Region}}
            dataFolder: data
            siloPort: {{_site.SiloPort}}
            fleet: [{region: {{_site.Region}}, http: "{{_site.Http}}", gateway: "{{_site.Gateway}}"}]
            {{settings}}
            """;
        await File.WriteAllTextAsync(file, text, cancel);
        if (OperatingSystem.IsLinux())
        {
            File.SetUnixFileMode(file, Private);
            File.SetUnixFileMode(_folder.Path, Private | UnixFileMode.UserExecute | UnixFileMode.OtherExecute);
        }

        var silo = _folder.Start("silo.log", ["dotnet", BuiltPrograms.Silo, file]);
        StartAgent();
        while (!await HasNode(cancel))
        {
            if (silo.HasExited || _agent.HasExited) throw new InvalidOperationException("The region does not start.");
            await Task.Delay(100, cancel);
        }
    }

    private async Task<bool> HasNode(CancellationToken cancel)
    {
        try
        {
            return (await Lepton.ListRegionsAsync(cancel)).Items is [{ ReadyNodes: 1 }];
        }
        catch (LeptonException)
        {
            return false;
        }
    }

    private static double Number(IEnumerable<string> lines, string name, int column) => double.Parse(
        lines.First(line => line.StartsWith(name, StringComparison.Ordinal))
            .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[column],
        CultureInfo.InvariantCulture);
}
