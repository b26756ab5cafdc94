using System.Diagnostics;
using Lepton.Lab.Tests.Kit;
using Lepton.Tests.Shared;

[assembly: AssemblyFixture(typeof(MachineLab))]

namespace Lepton.Lab.Tests.Kit;

/// <summary>A region with sign-in, and two virtual machines as its nodes. Each starts on first use.</summary>
public sealed class MachineLab : IAsyncDisposable
{
    public const string RegionAddress = "10.99.0.2";

    private static readonly string s_script = RepositoryRoot.PathOf("infra", "lab", "machines.sh");

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-lab-").FullName;
    private readonly Lazy<Task> _region;
    private readonly Dictionary<int, Lazy<Task<Machine>>> _machines;
    private Process? _holder;
    private string _key = "";

    public MachineLab()
    {
        _region = new(StartRegion);
        _machines = new[] { 12, 13 }.ToDictionary(v => v, v => new Lazy<Task<Machine>>(() => Machine.Create(this, v)));
    }

    /// <summary>Further lines of the region file.</summary>
    public string Settings { get; init; } = "";

    /// <summary>The folder of the region file, and the working folder of what runs beside the region.</summary>
    public string Folder => _folder;

    public Task Region() => _region.Value;

    public async Task<Machine> Debian(int version)
    {
        await _region.Value;
        return await _machines[version].Value;
    }

    /// <summary>Runs a verb of <c>machines.sh</c>.</summary>
    public Task<Outcome> Script(string verb, params string[] words) =>
        Shell.Run(["bash", s_script, verb, _folder, .. words]);

    /// <summary>Runs the command line beside the region, as its admin.</summary>
    public Task<Outcome> TryLepton(params string[] words) => Beside(["release/lepton", .. words]);

    public async Task<string> Lepton(params string[] words) => (await TryLepton(words)).Checked();

    public Task<Outcome> Get(string path) =>
        Beside("curl", "-fsS", "--oauth2-bearer", _key, $"http://127.0.0.1:8080/api/v1/{path}");

    public async ValueTask DisposeAsync()
    {
        using var holder = _holder;
        holder?.StandardInput.Close();
        if (holder is not null) await holder.WaitForExitAsync();
        Directory.Delete(_folder, recursive: true);
    }

    public Task<Outcome> Beside(params string[] command) =>
        Script("in", ["env", "-i", "PATH=/usr/bin:/bin", $"HOME={_folder}", $"LEPTON_TOKEN={_key}", .. command]);

    private async Task StartRegion()
    {
        var check = await Shell.Run("bash", s_script, "check");
        Assert.SkipWhen(check.Exit != 0, check.Error);
        _holder = Shell.Start(["bash", s_script, "hold", _folder]);
        if (await _holder.StandardOutput.ReadLineAsync() is null)
        {
            Assert.Fail(await _holder.StandardError.ReadToEndAsync());
        }

        await ReleaseFiles.Unpack(Path.Combine(_folder, "release"));
        var package = Directory.GetFiles(await ReleaseFiles.Folder(), "lepton_*_amd64.deb").Single();
        (await Shell.Run("cp", "-R", package, RepositoryRoot.PathOf("infra/examples"), $"{_folder}/share")).Checked();
        await File.WriteAllTextAsync(Path.Combine(_folder, "lab.yaml"), $$"""
            region: lab
            dataFolder: data
            signIn: {required: true}
            # An agent restarts within the lease, and a slow machine is not given up.
            times: {nodeLease: 90s, leaseMargin: 5m}
            fleet: [{region: lab, https: "https://{{RegionAddress}}:8443/"}]
            {{Settings}}
            """);
        await Beside("sh", "-c", "release/lepton region start lab.yaml >region.log 2>&1 &");
        await Shell.Until(
            () => Beside("sh", "-c", "cat region.log; curl -fs http://127.0.0.1:8080/readyz"), said => said.Exit == 0);
        _key = await Lepton("key", "create", "--role", "admin", "--data", "data", "-q");
    }
}
