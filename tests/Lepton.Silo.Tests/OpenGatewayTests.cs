using Lepton.Client;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Tests.Shared;

namespace Lepton.Silo.Tests;

/// <summary>The Orleans gateway of a region where nobody signs in.</summary>
[IntegrationTier]
public sealed class OpenGatewayTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-open-").FullName;
    private readonly int _ports = ReservedPorts.Block(3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>A program need not know where it runs.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("lep_made_elsewhere")]
    public async Task Takes_programs_with_and_without_a_key(string? key)
    {
        var file = $$"""
            region: us-east
            siloPort: {{_ports}}
            dataFolder: {{_folder}}
            fleet: [{region: us-east, gateway: "127.0.0.1:{{_ports + 1}}", http: "http://127.0.0.1:{{_ports + 2}}/"}]
            """;
        await using var region = await RegionHost.Start(RegionConfigurationFile.Parse(file, "us-east"), Cancel);
        await using var program = new OrleansLepton("us-east", region.Configuration.Gateway.ToString(), key);
        Assert.Equal("us-east", (await program.GetRegionAsync("us-east", Cancel)).Region);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
