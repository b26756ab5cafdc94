using Lepton.Contracts;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace Lepton.Hosting.Tests;

/// <summary>Two real clusters in one process, one of them lost and found.</summary>
[IntegrationTier]
public sealed class RegionGatewayTests : IAsyncLifetime
{
    private static readonly RegionId East = new("us-east");
    private static readonly RegionId West = new("eu-west");

    private readonly List<IHost> _hosts = [];
    private readonly int[] _ports = [ReservedPorts.Next(), ReservedPorts.Next(), ReservedPorts.Next(), ReservedPorts.Next()];
    private readonly StoppableClock _breakers = new();
    private IRegionGateway _gateway = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var east = await Start(East, _ports[0], _ports[1]);
        _gateway = east.Services.GetRequiredService<IRegionGateway>();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts) await Stop(host);
    }

    [Fact]
    public async Task Reaches_the_own_region_and_the_other_and_survives_its_loss()
    {
        // Own region, while the other is not even there.
        Assert.Equal("us-east/us-east", Assert.IsType<Refused>(await Ask(Address.Of(East))).Text);
        Assert.IsType<Ack>(await Ask(Address.Of(new JobId(East, "j"))));
        Assert.Contains("not been reached yet", Assert.IsType<Unanswered>(await Ask(Address.Of(West))).Why, StringComparison.Ordinal);

        // It comes up.
        var west = await Start(West, _ports[2], _ports[3]);
        Assert.Equal("eu-west/eu-west", Assert.IsType<Refused>(await AskUntilAnswered(Address.Of(West))).Text);
        Assert.IsType<Ack>(await Ask(Address.Of(new JobId(West, "j"))));

        // It goes down: unanswered, with a reason, and but for the first few calls at once.
        await Stop(west);
        _breakers.Stop();
        var waited = 0;
        for (var i = 0; i < 50; i++)
        {
            var call = AskOnce(Address.Of(West));
            if (!call.IsCompleted) waited++;
            Assert.NotEmpty(Assert.IsType<Unanswered>(await call).Why);
        }

        _breakers.GoOn();
        Assert.True(waited < 10, $"{waited} of 50 calls to a lost region had to wait.");
        Assert.IsType<Ack>(await Ask(Address.Of(new JobId(East, "j"))));

        // It comes back at the same address.
        await Start(West, _ports[2], _ports[3]);
        Assert.Equal("eu-west/eu-west", Assert.IsType<Refused>(await AskUntilAnswered(Address.Of(West))).Text);
    }

    /// <summary>Whoever asks a silo in the middle of its start hears of no grains.</summary>
    [Fact]
    public async Task A_region_that_was_met_before_it_had_grains_is_reached_soon_after_it_has_them()
    {
        var starting = await Start(West, _ports[2], _ports[3], hasGrains: false);
        for (var why = ""; !why.Contains("is starting", StringComparison.Ordinal); await Task.Delay(50, Cancel))
        {
            why = Assert.IsType<Unanswered>(await AskOnce(Address.Of(West))).Why;
        }

        await Stop(starting);
        await Start(West, _ports[2], _ports[3]);

        Assert.IsType<Refused>(await AskUntilAnswered(Address.Of(West), TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task A_machine_that_throws_or_is_silent_is_unanswered_with_the_reason()
    {
        Assert.Contains("the disk is full", Assert.IsType<Unanswered>(await Ask(Address.Seat(East))).Why, StringComparison.Ordinal);

        var silent = Assert.IsType<Unanswered>(await AskOnce(Address.Of(new TaskId(new JobId(East, "j"), 0))));
        Assert.Contains("us-east:Task:us-east.j/0", silent.Why, StringComparison.Ordinal);
        Assert.True(IsLate(silent), silent.Why);
    }

    [Fact]
    public async Task A_machine_of_another_region_that_throws_does_not_cut_the_region_off()
    {
        await Start(West, _ports[2], _ports[3]);
        await AskUntilAnswered(Address.Of(West));

        for (var i = 0; i < 10; i++)
        {
            Assert.Contains("the disk is full", Assert.IsType<Unanswered>(await Ask(Address.Seat(West))).Why, StringComparison.Ordinal);
        }

        Assert.IsType<Refused>(await Ask(Address.Of(West)));
    }

    [Fact]
    public async Task The_rows_of_a_mirror_reach_a_region_whose_tasks_time_out()
    {
        await Start(West, _ports[2], _ports[3]);
        await AskUntilAnswered(Address.Of(West));
        _breakers.Stop();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => AskOnce(Address.Of(new TaskId(new(West, "j"), i)))));
        Assert.IsType<Unanswered>(await AskOnce(Address.Of(West)));

        var rows = new ShipRows(default, 0, 0, default, []);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (await _gateway.Ask(Address.Of(West), rows, Cancel) is Unanswered) await Task.Delay(50, limit.Token);
    }

    [Fact]
    public async Task A_region_that_nobody_configured_is_unanswered_and_the_known_ones_are_named()
    {
        var reply = Assert.IsType<Unanswered>(await Ask(Address.Of(new RegionId("mars"))));

        Assert.Contains("it is not configured", reply.Why, StringComparison.Ordinal);
        Assert.Contains("us-east, eu-west", reply.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_caller_who_gives_up_is_let_go()
    {
        using var cancelled = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var call = _gateway.Ask(Address.Of(new TaskId(new JobId(East, "j"), 1)), AskRegion.Now, cancelled.Token);

        await cancelled.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }

    [Fact]
    public void A_wrong_directory_is_refused_with_every_error()
    {
        var directory = new RegionDirectory(East, [new(West, "nowhere", new Uri("http://a/")), new(West, "b:0", new Uri("http://b/"))]);

        var error = Assert.Throws<ArgumentException>(
            () => new ServiceCollection().AddLeptonFederation(directory, new FederationOptions { AskTimeout = default, TimeoutsToTrip = 0 }));

        foreach (var part in new[] { "AskTimeout", "TimeoutsToTrip", "'us-east' is not in its own", "is 2 times", "'nowhere'", "'b:0'" })
        {
            Assert.Contains(part, error.Message, StringComparison.Ordinal);
        }
    }

    private static async Task Stop(IHost host)
    {
        using var now = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        try
        {
            await host.StopAsync(now.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // Stopped before, or no patience for an orderly end.
        }

        await ((IAsyncDisposable)host).DisposeAsync();
    }

    /// <summary>In the words of the gateway's own limit, or in those of Orleans.</summary>
    private static bool IsLate(Reply reply) => reply is Unanswered { Why: var why }
        && (why.Contains(new TimeoutException().Message, StringComparison.Ordinal)
            || why.Contains("did not arrive on time", StringComparison.Ordinal));

    private Task<Reply> AskOnce(Address to) => _gateway.Ask(to, AskRegion.Now, Cancel);

    /// <summary>The first reply that is no timeout: every other failure is the caller's to judge.</summary>
    private async Task<Reply> Ask(Address to)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (true)
        {
            var reply = await _gateway.Ask(to, AskRegion.Now, limit.Token);
            if (!IsLate(reply)) return reply;
            await Task.Delay(50, limit.Token);
        }
    }

    /// <summary>Repeats like a sender does; the test's own time limit ends it.</summary>
    private async Task<Reply> AskUntilAnswered(Address to, TimeSpan? within = null)
    {
        using var limit = new CancellationTokenSource(within ?? TimeSpan.FromSeconds(60));
        while (true)
        {
            var reply = await _gateway.Ask(to, AskRegion.Now, limit.Token);
            if (reply is not Unanswered) return reply;
            await Task.Delay(50, limit.Token);
        }
    }

    private async Task<IHost> Start(RegionId region, int siloPort, int gatewayPort, bool hasGrains = true)
    {
        var directory = new RegionDirectory(region, [
            new RegionEndpoint(East, $"127.0.0.1:{_ports[1]}", new Uri("http://127.0.0.1:1/")),
            new RegionEndpoint(West, $"127.0.0.1:{_ports[3]}", new Uri("http://127.0.0.1:1/")),
        ]);
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Logging.ClearProviders();
        builder.Services.AddLeptonFederation(directory, new FederationOptions
        {
            AskTimeout = TimeSpan.FromSeconds(2),
            RetryEvery = TimeSpan.FromMilliseconds(100),
        });
        builder.Services.AddSingleton(
            services => ActivatorUtilities.CreateInstance<RemoteRegions>(services, _breakers));
        builder.UseOrleans(silo => silo.UseLocalhostClustering(siloPort, gatewayPort, serviceId: "lepton", clusterId: region.Value));
        if (!hasGrains) builder.Services.PostConfigure<GrainTypeOptions>(o => o.Classes.RemoveWhere(type => type.Assembly == typeof(EchoRegionGrain).Assembly));
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync(Cancel);
        return host;
    }

    /// <summary>While it stands, no further try of a lost region becomes due.</summary>
    private sealed class StoppableClock : TimeProvider
    {
        private long _stoppedAt;

        public void Stop() => Volatile.Write(ref _stoppedAt, base.GetTimestamp());

        public void GoOn() => Volatile.Write(ref _stoppedAt, 0);

        public override long GetTimestamp() =>
            Volatile.Read(ref _stoppedAt) is > 0 and var at ? at : base.GetTimestamp();
    }
}
