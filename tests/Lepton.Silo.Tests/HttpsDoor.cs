using System.Net;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests;

/// <summary>A region in this process that has an https address, and clients for those who come to it.</summary>
internal sealed class HttpsDoor(RegionHost region) : IAsyncDisposable
{
    public IServiceProvider Services => region.Services;

    public RegionIdentity Identity => Services.GetRequiredService<RegionIdentity>();

    public Uri Address => region.Configuration.Public!;

    public RegionConfiguration Configuration => region.Configuration;

    public string DataFolder => region.Configuration.DataFolder;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>The region us-east. Its fleet has eu-west too, which does not run.</summary>
    public static Task<HttpsDoor> Start(bool hasSignIn, params StoreEntry[] stores) => Start(hasSignIn, false, stores);

    public static async Task<HttpsDoor> Start(bool hasSignIn, bool isAlone, params StoreEntry[] stores)
    {
        var ports = ReservedPorts.Block(5);
        var east = new FleetMember("us-east", $"127.0.0.1:{ports + 2}", $"http://127.0.0.1:{ports + 3}/");
        var configuration = new RegionConfiguration
        {
            Region = "us-east",
            SiloPort = ports + 1,
            DataFolder = Directory.CreateTempSubdirectory("lepton-door-").FullName,
            Fleet =
            [
                east with { Https = $"https://127.0.0.1:{ports}/" },
                new FleetMember("eu-west", "", "") { Https = $"https://127.0.0.1:{ports + 4}/" },
            ],
            Https = new RegionHttps { Listen = $"127.0.0.1:{ports}" },
            SignIn = hasSignIn ? new RegionSignIn() : null,
            Stores = stores,
            IsFirst = true,
        };
        if (isAlone) configuration = configuration with { Fleet = [configuration.Fleet[0]] };
        var door = new HttpsDoor(await RegionHost.Start(configuration, Cancel));
        if (hasSignIn) await door.KnowsItsKey();
        return door;
    }

    public Invitation Invite(MachineRole role, string name) =>
        Services.GetRequiredService<Registrar>().Invite(role, name, TimeSpan.FromHours(1)).Invitation;

    public async Task<Papers> Join(MachineRole role, string name)
    {
        using var key = new OwnKey();
        return await JoinClient.Join(Invite(role, name), name, key, Cancel);
    }

    public HttpClient As(Papers papers) => new MachineHttp(() => papers, _ => Identity.Papers.Now.Name)
        .NewClient(new SocketsHttpHandler(), Address, TimeSpan.FromMinutes(1));

    public HttpClient AsNobody()
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = Papers.Trusting(Identity.Papers.Now.Roots);
        return new HttpClient(handler) { BaseAddress = Address };
    }

    /// <summary>At the address that the region has for its own machine.</summary>
    public HttpClient WithoutTls() =>
        new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = region.Configuration.Http };

    public async ValueTask DisposeAsync()
    {
        await region.DisposeAsync();
        Directory.Delete(region.Configuration.DataFolder, recursive: true);
    }

    /// <summary>A silo listens before it has stored its own key and read all keys.</summary>
    private async Task KnowsItsKey()
    {
        using var local = WithoutTls();
        local.DefaultRequestHeaders.Authorization = new("Bearer", Services.GetRequiredService<IMachineKey>().Token);
        await SignIn.SignedInFleet.Eventually("the silo to know its key", async () =>
        {
            using var answer = await local.GetAsync("api/v1/jobs", Cancel);
            return answer.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.Unauthorized);
        });
    }
}
