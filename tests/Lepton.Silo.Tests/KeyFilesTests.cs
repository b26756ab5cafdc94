using System.Runtime.Versioning;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Tests.Shared;

namespace Lepton.Silo.Tests;

/// <summary>A region does not start with a key that others can read, and starts once its advice is taken.</summary>
[UnsupportedOSPlatform("windows")]
[IntegrationTier]
public sealed class KeyFilesTests : IDisposable
{
    private const UnixFileMode Mine = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-key-files-").FullName;
    private readonly int _ports = ReservedPorts.Block(4);

    [Fact]
    public async Task The_key_for_secrets_is_its_owners_alone()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The folder says who may read a file there.");
        var region = Region("");
        var file = region.Folder.SecretsKey;
        await StartAndStop(region);
        Assert.Equal(Mine, File.GetUnixFileMode(file));
        var key = File.ReadAllText(file);

        foreach (var others in (UnixFileMode[])[UnixFileMode.GroupRead, UnixFileMode.OtherRead])
        {
            File.SetUnixFileMode(file, Mine | others);
            var refused = await Assert.ThrowsAsync<StoreUnavailableException>(() => StartAndStop(region));
            Assert.StartsWith($"'{file}' opens the secrets", refused.Message, StringComparison.Ordinal);
            Assert.Contains("chmod 600", refused.Message, StringComparison.Ordinal);
        }

        File.SetUnixFileMode(file, Mine);
        await StartAndStop(region);
        Assert.Equal(key, File.ReadAllText(file));
    }

    [Fact]
    public async Task The_secret_of_the_issuer_may_be_read_by_a_group_but_not_by_all()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The folder says who may read a file there.");
        var file = Path.Combine(_folder, "issuer-secret");
        File.WriteAllText(file, "pine-marten");
        var region = Region($$"""
            signIn:
              issuer:
                url: http://127.0.0.1:{{_ports + 3}}
                clientId: lepton
                clientSecretFile: {{file}}
                grants: [{group: platform, team: platform, role: admin}]
            """);

        File.SetUnixFileMode(file, Mine | UnixFileMode.OtherRead);
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAndStop(region));
        Assert.Contains($"chmod 640 {file}", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("pine-marten", refused.Message, StringComparison.Ordinal);

        File.SetUnixFileMode(file, Mine | UnixFileMode.GroupRead);
        await StartAndStop(region);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static async Task StartAndStop(RegionConfiguration region) =>
        await (await RegionHost.Start(region, TestContext.Current.CancellationToken)).DisposeAsync();

    private RegionConfiguration Region(string more) => RegionConfigurationFile.Parse(
        $$"""
        region: us-east
        dataFolder: {{_folder}}/data
        siloPort: {{_ports}}
        fleet: [{region: us-east, gateway: "127.0.0.1:{{_ports + 1}}", http: "http://127.0.0.1:{{_ports + 2}}/"}]
        {{more}}
        """,
        "file");
}
