using System.Text.Json;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Regions with certificates and sign-in, whose gateways also listen at a private address.</summary>
public sealed class PrivateFleet : IAsyncLifetime
{
    /// <summary>Every Linux machine has it, and it is not where the gateway listens for its own machine.</summary>
    public const string Address = "127.0.0.2";

    private const int PortsOfEach = 4;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-private-").FullName;
    private readonly int _ports = ReservedPorts.Block(3 * PortsOfEach);
    private readonly List<RegionHost> _regions = [];

    public RegionHost East => _regions[0];

    public RegionHost West => _regions[1];

    public string Authority => Path.Combine(East.Configuration.Folder.Identity, "authority.pem");

    /// <summary>The REST API of us-east, asked by its owner.</summary>
    public HttpLepton Owner { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        await Start("us-east");
        await Start("eu-west");
        var file = Path.Combine(East.Configuration.DataFolder, "owner-key.json");
        using var owner = JsonDocument.Parse(await File.ReadAllTextAsync(file));
        Owner = new HttpLepton(East.Configuration.Http, owner.RootElement.GetProperty("key").GetString()!);
        await SignedInFleet.Eventually("both regions", async () =>
            (await Owner.ListRegionsAsync()).Items.Count(region => region.State == "NoNodes") == 2);
    }

    public async Task Start(string region)
    {
        var port = _ports + (_regions.Count * PortsOfEach);
        var member = new FleetMember(region, $"127.0.0.1:{port + 2}", $"http://127.0.0.1:{port + 3}/");
        var registrar = _regions.FirstOrDefault()?.Services.GetRequiredService<Registrar>();
        _regions.Add(await RegionHost.Start(
            new RegionConfiguration
            {
                Region = region,
                SiloPort = port + 1,
                DataFolder = Path.Combine(_folder, region),
                Fleet = [member with { Https = $"https://127.0.0.1:{port}/" }],
                Https = new RegionHttps { Listen = $"127.0.0.1:{port}" },
                PrivateAddress = Address,
                SignIn = new RegionSignIn(),
                Invitation = registrar?.Invite(MachineRole.Region, region, TimeSpan.FromHours(1)).Invitation,
            },
            CancellationToken.None));
    }

    /// <summary>A new key that eu-west knows too.</summary>
    public async Task<ApiKeyCreated> Key(string role, string team = "default")
    {
        var key = await Owner.CreateKeyAsync(new NewApiKey { Name = $"k{Guid.NewGuid():N}", Role = role, Team = team });
        var west = new HttpLepton(West.Configuration.Http, key.Token);
        await SignedInFleet.Eventually(
            "eu-west to know the key", async () => await Record.ExceptionAsync(() => west.WhoAmIAsync()) is null);
        return key;
    }

    /// <summary>A program as it would run on another machine.</summary>
    public OrleansLepton Program(string? key, string region = "us-east", string? authority = null) =>
        new(region, $"{East.Configuration.PrivateGateway}", key) { Authority = authority ?? Authority };

    public async ValueTask DisposeAsync()
    {
        foreach (var region in _regions) await region.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
