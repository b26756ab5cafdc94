using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Two regions in this process, as their files would make them, where callers sign in. All tests of sign-in share them.</summary>
[CollectionDefinition(Name)]
public sealed class SignedInFleet : IAsyncLifetime, ICollectionFixture<SignedInFleet>
{
    public const string Name = "Signed in";

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-sign-in-").FullName;
    private readonly int _ports = ReservedPorts.Block(7);
    private readonly Dictionary<string, RegionHost> _hosts = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false });

    public const string East = "us-east";
    public const string West = "eu-west";

    public async ValueTask InitializeAsync()
    {
        Issuer = await TestIssuer.Start(_ports + 6);
        foreach (var region in (string[])[East, West]) await Start(region);

        // A region stores its own key after its start, and the other one hears of it later still.
        foreach (var (of, at) in _hosts.Keys.SelectMany(of => _hosts.Keys.Select(at => (of, at))))
        {
            var key = Services(of).GetRequiredService<IMachineKey>().Token;
            await Eventually($"{at} to know the key of {of}", async () =>
                (await Ask(HttpMethod.Get, "/api/v1/me", key, region: at)).Status is not (401 or 503));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts.Values) await host.DisposeAsync();
        await Issuer.DisposeAsync();
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    internal TestIssuer Issuer { get; private set; } = null!;

    public IServiceProvider Services(string region) => _hosts[region].Services;

    public Uri Server(string region) => _hosts[region].Configuration.Http;

    public IPEndPoint Gateway(string region) => _hosts[region].Configuration.Gateway;

    public int SiloPort(string region) => _hosts[region].Configuration.SiloPort;

    public string OwnerFile(string region) => Path.Combine(_folder, region, "owner-key.json");

    public static void IsOnlyMine(string path)
    {
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
    }

    public string OwnerKey(string region)
    {
        using var file = JsonDocument.Parse(File.ReadAllText(OwnerFile(region)));
        Assert.Equal(Server(region).ToString(), file.RootElement.GetProperty("server").GetString());
        return file.RootElement.GetProperty("key").GetString()!;
    }

    /// <summary>The client lacks the usual limit of 5 s for connecting, which a starved test process misses.</summary>
    public HttpLepton As(string token, string region = East)
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false };
        return new(new HttpClient(handler) { BaseAddress = Server(region), Timeout = s_patience }) { Token = token };
    }

    public async Task Start(string region) =>
        _hosts[region] = await RegionHost.Start(RegionConfigurationFile.Parse(FileOf(region), region), CancellationToken.None);

    public async Task Stop(string region)
    {
        await _hosts[region].DisposeAsync();
        _hosts.Remove(region);
    }

    /// <summary>A key that all regions know.</summary>
    public async Task<ApiKeyCreated> Key(string role, string team = "default", params string[] queues)
    {
        var made = await As(OwnerKey(East)).CreateKeyAsync(
            new NewApiKey { Role = role, Team = team, Queues = queues.Length == 0 ? null : [.. queues] });
        foreach (var region in _hosts.Keys)
        {
            await Eventually("a region to know the key", async () => (await Ask(HttpMethod.Get, "/api/v1/me", made.Token, region: region)).Status == 200);
        }

        return made;
    }

    /// <summary>Tells a region's machines something.</summary>
    public Task<Reply> Tell(Address to, Message message) =>
        Services(to.Region.Value).GetRequiredService<IRegionGateway>().Ask(to, message, CancellationToken.None);

    public async Task<(int Status, string Body)> Ask(
        HttpMethod method, string path, string? token, string? json = null, string region = East, Action<HttpRequestMessage>? and = null)
    {
        using var request = new HttpRequestMessage(method, new Uri(Server(region), path));
        if (token is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        if (json is not null || method == HttpMethod.Post) request.Content = new StringContent(json ?? "{}", Encoding.UTF8, "application/json");
        and?.Invoke(request);
        using var answer = await _http.SendAsync(request);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    public Task<(int Status, string Body)> OpenSession(
        string path, string token, string region, string? origin = null) =>
        Ask(HttpMethod.Get, path, token, region: region, and: request =>
        {
            request.Headers.Add("Connection", "Upgrade");
            request.Headers.Add("Upgrade", "websocket");
            request.Headers.Add("Sec-WebSocket-Version", "13");
            request.Headers.Add("Sec-WebSocket-Key", Convert.ToBase64String(new byte[16]));
            if (origin is not null) request.Headers.Add("Origin", origin);
        });

    /// <summary>Asks again while a region is too slow to answer.</summary>
    public async Task<(int Status, string Body)> Answered(HttpMethod method, string path, string token, string region)
    {
        var said = (Status: 0, Body: "");
        await Eventually($"an answer to {method} {path}", async () =>
            (said = await Ask(method, path, token, region: region)).Status != 503);
        return said;
    }

    /// <summary>Asks again and again until it holds.</summary>
    public static async Task Eventually(string what, Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(s_patience);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!await holds())
        {
            Assert.False(limit.IsCancellationRequested, $"Waited {s_patience} in vain for {what}.");
            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    private string FileOf(string region)
    {
        var own = region == East ? 0 : 1;
        return $$"""
            region: {{region}}
            siloPort: {{_ports + own}}
            dataFolder: {{Path.Combine(_folder, region)}}
            signIn:
              issuer:
                url: http://127.0.0.1:{{_ports + 6}}
                clientId: lepton
                audiences: ["api://lepton"]
                grants:
                  - {group: ml-vision, team: vision, role: submitter}
                  - {group: platform, team: platform, role: admin}
            queues: [{name: default}, {name: night}, {name: lab, teams: [vision]}]
            fleet:
              - {region: {{East}}, gateway: "127.0.0.1:{{_ports + 2}}", http: "http://127.0.0.1:{{_ports + 4}}/"}
              - {region: {{West}}, gateway: "127.0.0.1:{{_ports + 3}}", http: "http://127.0.0.1:{{_ports + 5}}/"}
            """;
    }
}
