using Lepton.Client.Wire;
using Lepton.Linux;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Runtime;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>
/// Plain Orleans clients of another user than the region's: one that shows the key of an admin, and those to whom the
/// gateway stays closed. The latter came in as an admin once, so they know every grain interface and try each call.
/// </summary>
public sealed class GrainClients(SignedInFleet fleet) : IAsyncLifetime
{
    private readonly List<GrainClient> _refused = [];

    internal GrainClient Admin { get; private set; } = null!;

    internal string AdminKey { get; private set; } = "";

    internal IReadOnlyList<GrainClient> Refused => _refused;

    public async ValueTask InitializeAsync()
    {
        if (ConnectionOwner.Own != 0) return;
        var (gateway, admin) = (fleet.Gateway(SignedInFleet.East), (await fleet.Key(AccessRoles.Admin)).Token);
        byte number = 2;
        AdminKey = admin;
        Admin = await GrainClient.Start(
            "an admin's key", new OtherUsersDoor(gateway, number++, admin), TimeSpan.FromMinutes(2));
        foreach (var (name, key) in new[]
        {
            ("no key", null),
            ("a forged key", "lep_forged_0000"),
            ("a submitter's key", (await fleet.Key(AccessRoles.Submitter, "vision")).Token),
        })
        {
            var client = await GrainClient.Start(name, new OtherUsersDoor(gateway, number++, admin));
            _refused.Add(client);
            await client.ShowFromNowOn(key);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _refused) await client.DisposeAsync();
        if (Admin is not null) await Admin.DisposeAsync();
    }
}

/// <summary>An Orleans client as anybody can write one.</summary>
internal sealed class GrainClient : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly OtherUsersDoor _door;
    private readonly IHost _host;

    private GrainClient(string name, OtherUsersDoor door, TimeSpan patience)
    {
        (Name, _door) = (name, door);
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (SignedInFleet.East, "lepton"));
            client.Configure<ClientMessagingOptions>(o => o.ResponseTimeout = patience);
            client.UseStaticClustering(_door.Address);
        });
        _host = builder.Build();
    }

    /// <summary>What it shows.</summary>
    public string Name { get; }

    /// <param name="patience">For an answer; null: little, for a client that is to get none.</param>
    public static async Task<GrainClient> Start(string name, OtherUsersDoor door, TimeSpan? patience = null)
    {
        var client = new GrainClient(name, door, patience ?? s_patience);
        await client._host.StartAsync();
        return client;
    }

    public Task ShowFromNowOn(string? key) => _door.ShowFromNowOn(key);

    /// <summary>Null: the grain has answered, if only with an error of its own. Else: why it has not.</summary>
    public async Task<string?> Silence(Func<IGrainFactory, Task> call)
    {
        try
        {
            await call(_host.Services.GetRequiredService<IGrainFactory>());
            return null;
        }
        catch (Exception silent) when (silent is OrleansException or TimeoutException)
        {
            return $"{silent.GetType().Name}: {silent.Message}";
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var now = new CancellationTokenSource();
        await now.CancelAsync();
        await _host.StopAsync(now.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _host.Dispose();
        await _door.DisposeAsync();
    }
}
