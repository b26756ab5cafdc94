using Lepton.Api;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Dashboard;
using Lepton.Grains;
using Lepton.Hosting;
using Lepton.Hosting.Inputs;
using Lepton.Hosting.Maps;
using Lepton.Hosting.ObjectStores;
using Lepton.Hosting.Pools;
using Lepton.Hosting.Webhooks;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Regions.Releases;
using Lepton.Regions.Secrets;
using Lepton.Regions.Serving;
using Lepton.Regions.Settings;
using Lepton.Regions.SignIn;
using Lepton.Regions.Silos;
using Lepton.Regions.Space;
using Lepton.Regions.Telemetry;
using Lepton.Regions.Tunnels;
using Lepton.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Orleans.Configuration;
using Orleans.Streams;

namespace Lepton.Regions;

/// <summary>One region: a silo of its own cluster, its store, its REST API and data endpoints, in a host of its own.</summary>
public sealed class RegionHost : IAsyncDisposable
{
    private static readonly TimeSpan ShutdownLimit = TimeSpan.FromSeconds(10);

    private readonly WebApplication _app;
    private readonly FleetSignIn _signIn;

    private RegionHost(WebApplication app, RegionConfiguration configuration)
    {
        _app = app;
        _signIn = app.Services.GetRequiredService<FleetSignIn>();
        Configuration = configuration;
    }

    public RegionConfiguration Configuration { get; }

    public IServiceProvider Services => _app.Services;

    /// <summary>Set when the host stops, also by itself: a part of it has failed for good.</summary>
    public CancellationToken Stopping => _app.Lifetime.ApplicationStopping;

    /// <summary>What a person should know of the settings that count.</summary>
    public IReadOnlyList<string> Notes =>
    [
        .. _app.Services.GetService<LiveRegion>()?.Notes ?? [],
        .. NetworkStore.Notes(Configuration),
        .. _signIn.Note is { } adopted ? [adopted] : Array.Empty<string>(),
    ];

    /// <summary>The line that gives its owner the link to a region without sign-in; null: it needs none.</summary>
    public string? OwnerLinkLine => Configuration is { IsSeatOnly: false, SignIn: not { Required: true } }
        ? OwnerLink.Line(Configuration.Http)
        : null;

    /// <summary>Completes when the fleet has another sign-in than the region. Start it anew then.</summary>
    public Task NeedsSignIn => _signIn.Found;

    internal Task<string> RestartReason => _signIn.Found;

    /// <summary>
    /// Who remembers the region although its store began empty: why the host has stopped; null: not for that.
    /// </summary>
    public string? RememberedBy => _app.Services.GetRequiredService<NewStoreWatch>().RememberedBy;

    /// <summary>Completes when the database has lost answered commits. The region must be started anew then.</summary>
    public Task LostCommits =>
        _app.Services.GetService<PostgresRegionStore>()?.LostCommits ?? new TaskCompletionSource().Task;

    /// <exception cref="ArgumentException">The configuration is wrong: every error is in the message.</exception>
    /// <exception cref="InvalidDataException">The region is to be reached from other machines and has no certificate, or its keys are damaged or not secret.</exception>
    /// <exception cref="IdentityRefusedException">It may not join.</exception>
    /// <exception cref="PortInUseException">A port is another process's.</exception>
    /// <exception cref="StoreUnavailableException">The region's folder cannot be made, or its file cannot be used: held by another process, corrupt, of a newer version.</exception>
    public static Task<RegionHost> Start(RegionConfiguration configuration, CancellationToken cancel) =>
        Start(configuration, static _ => { }, cancel);

    /// <param name="replace">Puts other services, such as a clock, in the place of the region's own.</param>
    internal static async Task<RegionHost> Start(
        RegionConfiguration configuration, Action<IServiceCollection> replace, CancellationToken cancel)
    {
        if (RegionConfigurationValidator.Errors(configuration) is { Count: > 0 } errors) throw new ArgumentException(string.Join(Environment.NewLine, errors));
        RegionPorts.RequirePrivateAddress(configuration);
        WorkerThreads.Begin();
        MakeFolder(configuration);
        var postgres = configuration.ToPostgres();
        void Waits(string why) => Console.Error.WriteLine($"{configuration.Region} waits. {why}");
        if (postgres is not null) await PostgresArrival.Await(postgres, TimeProvider.System, Waits, cancel);
        await SiloCluster.RequireTables(configuration.Cluster, cancel);
        await using var turn = configuration.Cluster is not null && postgres is { } shared
            ? await SiloTurn.Take(shared, configuration.DataFolder, Waits, cancel)
            : null;
        if (turn is not null)
        {
            await turn.PrepareMembership(configuration.Region, configuration.Cluster!.Provider, cancel);
        }

        var (file, copy) = (configuration, new RecordFile(configuration.Folder));
        var record = copy.Read();
        var atStart = new SettingsInForce(file, new() { Region = file.Id }, record);
        configuration = file with { SignIn = atStart.Now.SignIn };
        var identity = configuration.ToIdentity() is { } options
            ? await RegionIdentity.Open(options, TimeProvider.System, said => Console.Error.WriteLine($"{options.Name}: {said}"), cancel)
            : null;
        var signIn = new FleetSignIn(configuration.Folder);
        configuration = signIn.Apply(configuration, identity);
        if (configuration.SignIn is { Required: true }) identity?.RequireSignIn();
        var handedOver = record.Merge(RecordFile.Versions(identity?.Settings));
        if (new SettingsInForce(file, atStart.Applied, handedOver).Now.SignIn is { Required: true }) signIn.Note = null;
        if (handedOver != record) copy.TryWrite(handedOver);
        var start = atStart.Stated.Contains(Specs.FleetSections.SignIn)
            ? new RegionStart(file, handedOver, atStart.Now.SignIn)
            : new RegionStart(configuration, handedOver, configuration.SignIn);
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory, Args = [] });
        builder.Services.AddSingleton(signIn).AddSingleton(copy).AddSingleton(start);
        AddLogging(builder.Logging, configuration.Log);
        builder.WebHost.ConfigureKestrel(k => k.Listen(System.Net.IPAddress.Loopback, configuration.Http.Port));
        if (identity is not null)
        {
            var pages = configuration.Services is { Certificate: not null } own ? new ServiceCertificate(own) : null;
            HttpsListener.Add(builder, configuration.Https.At(configuration.Public!), identity, pages);
        }

        // The process decides when to stop, and in which order.
        builder.Services.AddSingleton<IHostLifetime, ProcessLifetime>();
        builder.Services.Configure<HostOptions>(o => o.ShutdownTimeout = ShutdownLimit);
        if (identity is not null) builder.Services.AddLeptonMachines(identity);
        AddRegion(builder, configuration, identity, turn?.Start ?? 0);
        replace(builder.Services);

        WebApplication? app = null;
        try
        {
            app = builder.Build();
            if (configuration.Cluster is not null) app.UseLeptonSilos();
            if (identity is not null) app.MapLeptonMachines();
            if (configuration.IsSeatOnly)
            {
                app.MapGet("/healthz", () => "This is a witness: it only votes for the coordinator.\n");
            }
            else
            {
                var others = RegionsForCallers.Use(app);
                app.MapLeptonApi();
                if (configuration.SignIn is { Required: true, Issuer: not null }) app.MapIssuer();
                if (configuration.SignIn is { Required: true }) app.MapDoorSignIn();
                app.MapLeptonData().MapWorkers().MapGangs().MapInputs();
                app.MapLeptonMetrics();
                if (identity is not null) app.MapReleases();
                app.MapSecrets();
                app.MapTunnels();
                app.MapSessions();
                app.MapHeldFiles();
                app.MapLeptonDashboard(others.Addresses);
            }

            await app.StartAsync(cancel);
            PrivateData.Close(configuration.Folder);
        }
        catch (Exception failure)
        {
            var taken = failure is OperationCanceledException or StoreUnavailableException ? null : RegionPorts.Why(configuration, failure);
            if (app is not null) await app.DisposeAsync();
            if (taken is not null) throw taken;
            throw;
        }

        return new RegionHost(app, configuration);
    }

    /// <summary>Tries the buckets of a region file, and tells what is wrong with them or worked around.</summary>
    public static async Task<IReadOnlyList<(bool IsError, string Message)>> CheckStores(RegionConfiguration region) =>
    [
        .. from report in await RegionBuckets.Check(region, TimeProvider.System)
           where report.State != Model.StoreReport.Ok
           select (report.State == Model.StoreReport.Unusable, report.Message),
    ];

    /// <summary>Fails the readiness probe, and lets the open calls of services end. Returns how many did not.</summary>
    public Task<int> DrainCalls() =>
        Services.GetService<Door.CallDrain>()?.Run(Configuration.Times.CallDrain) ?? Task.FromResult(0);

    /// <summary>
    /// Lets running work outlast the stop that follows, for <c>times.outageLease</c>. Returns what an operator should
    /// know of that.
    /// </summary>
    public Task<string> AnnounceOutage() =>
        OutageNotice.Give(Services.GetRequiredService<Orleans.IGrainFactory>(), Configuration, 2 * ShutdownLimit);

    /// <summary>A silo that cannot tell the others that it goes would try for ever: they see by themselves that it is gone.</summary>
    public async ValueTask DisposeAsync()
    {
        var stop = Stop();
        if (await TaskWait.EndsWithin(stop, 2 * ShutdownLimit)) await stop;
    }

    private async Task Stop()
    {
        var hasEndedByItself = Stopping.IsCancellationRequested;
        var loops = Services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();
        try
        {
            await _app.StopAsync(CancellationToken.None);
        }
        catch (Exception) when (hasEndedByItself || loops.Exists(loop => loop.ExecuteTask is { IsFaulted: true }))
        {
            // The host throws the failure of a background service again. It has logged it, and the store must close.
        }

        await _app.DisposeAsync();
    }

    private static void MakeFolder(RegionConfiguration configuration)
    {
        try
        {
            PrivateData.Make(configuration.Folder);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // What the system says of a place that takes no folders (below /proc) is that it finds no file.
            var why = failure is FileNotFoundException or DirectoryNotFoundException ? "nothing can be made there" : failure.Message.TrimEnd('.');
            throw new StoreUnavailableException(
                $"The data folder '{configuration.DataFolder}' of region {configuration.Region} cannot be made: "
                + $"{why}. Name another one, or give this user write access to the folder above it.",
                false,
                failure);
        }
    }

    private static void AddLogging(ILoggingBuilder logging, string level)
    {
        logging.ClearProviders();
        logging.AddSimpleConsole(o => o.SingleLine = true);
        // Log lines are remarks; what a person asked for goes to stdout.
        logging.Services.Configure<ConsoleLoggerOptions>(o => o.LogToStandardErrorThreshold = LogLevel.Trace);
        logging.SetMinimumLevel(Enum.Parse<LogLevel>(level, ignoreCase: true));
        // YARP warns of each caller who leaves. What else goes wrong there is in the answer.
        logging.AddFilter("Yarp", LogLevel.Error);
        if (level != "error") return;
        // Orleans reports each message that a stopping silo turns away as an error; for a person at a terminal these are none.
        logging.AddFilter("Orleans", LogLevel.Critical);
        logging.AddFilter("Polly", LogLevel.Critical);
        // Why a host does not start is told by the process, in one line; why one ends by itself stands here alone.
        logging.AddFilter("Microsoft.Extensions.Hosting", LogLevel.Critical);
    }

    private static void AddRegion(WebApplicationBuilder builder, RegionConfiguration configuration, RegionIdentity? identity, long start)
    {
        var now = identity is null ? configuration : configuration.WithFleet(identity.Fleet.Now);
        var directory = LiveRegion.DirectoryOf(now);
        var services = builder.Services;
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton(directory);
        services.AddSingleton(now.ToSettings());
        var webhooks = new LiveList<WebhookEntry>(configuration.Webhooks ?? []);
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<LiveRegion>(provider, webhooks));
        services.AddHostedService(provider => provider.GetRequiredService<LiveRegion>());
        if (configuration.ToPostgres() is { } postgres) services.AddLeptonRegionStore(postgres);
        else services.AddLeptonRegionStore(configuration.ToStore());
        services.AddLeptonArtifacts(configuration.ToArtifacts());
        services.AddLeptonLogs(configuration.ToLogs());
        services.AddLeptonRetention(configuration.Retention);
        services.AddLeptonWebhooks(webhooks);
        if (identity is not null)
        {
            var installer = NodeInstaller.OfThisSilo(configuration.DataFolder);
            services.AddSingleton(installer).AddSingleton<IRegionRelease>(installer);
            services.AddSingleton<IPoolHost>(
                provider => ActivatorUtilities.CreateInstance<PoolHost>(provider, configuration));
        }

        services.AddSingleton(new DatabaseLink(configuration.Store.IsUnverified));
        services.AddSingleton(_ => new StoreSet(configuration.Stores ?? [], configuration.Region, TimeProvider.System));
        services.AddLeptonInputs(configuration.Folder);
        services.AddLeptonBuckets(configuration.Artifacts);
        services.AddSingleton<NewStoreWatch>();
        if (!configuration.IsSeatOnly)
        {
            services.AddHostedService(provider => provider.GetRequiredService<NewStoreWatch>());
        }

        var hasSignIn = configuration.SignIn is { Required: true };
        services.AddSingleton(new SiloAccess(hasSignIn, MachineUser.NameOf(ConnectionOwner.Own)));
        if (!hasSignIn) services.AddTransient<IStartupFilter, OwnerGuard>();
        if (!configuration.IsSeatOnly) services.AddDoor(configuration);
        services.AddLeptonApi();
        InProcessServer.Add(services, configuration);
        services.AddSingleton<Api.Guarding.OpenShare>(
            provider => () => provider.GetRequiredService<CongestionControl>().Share);
        services.AddSingleton(provider =>
        {
            var (key, machines) = (provider.GetService<IMachineKey>(), provider.GetService<MachineHttp>());
            var (http, gateway) = (BuddyLogServices.ToRegions(provider), provider.GetRequiredService<IRegionGateway>());
            Func<ArtifactRef, CancellationToken, Task<Stream>> AlsoOnNodes(
                Func<ArtifactRef, CancellationToken, Task<Stream>> stored) =>
                provider.GetService<HeldContents>()?.Beside(stored) ?? stored;
            return new ClusterLepton(
                provider.GetRequiredService<IGrainFactory>(),
                gateway,
                directory,
                TimeProvider.System,
                endpoint => endpoint.Region == configuration.Id ? provider.GetRequiredService<ILogStore>() : new RegionDataClient(http, endpoint.Http))
            {
                PeerConnections = machines is null ? null : endpoint => PeerApis.NewClient(machines, endpoint.Http),
                Artifacts = AlsoOnNodes(provider.GetRequiredService<IArtifactStore>().Fetch),
                Contents = AlsoOnNodes(provider.GetRequiredService<ArtifactReader>().Open),
                Series = endpoint => endpoint.Region == configuration.Id
                    ? provider.GetRequiredService<SeriesStore>().Files
                    : new RegionDataClient(http, endpoint.Http) { IsOfSeries = true },
                Streams = provider.GetKeyedService<IStreamProvider>(IWatchGrain.Provider),
                MemoryFile = Path.Combine(configuration.DataFolder, configuration.Cluster is null ? "peers.json" : $"peers-{configuration.SiloPort}.json"),
                Keys = provider.GetService<KeyBook>(),
                ServicePages = DoorServices.PagesOf(configuration),
                PublicAddress = DoorServices.PublicAddressOf(configuration),
                TeamArtifacts = configuration.SignIn is not { Required: true }
                    ? null
                    : (endpoint, team, hashes, cancel) => endpoint.Region == configuration.Id
                        ? Task.FromResult(provider.GetRequiredService<FileArtifactStore>().Of(team, hashes))
                        : new RegionDataClient(http, endpoint.Http).ArtifactsOf(team, hashes, cancel),
                Pins = (endpoint, team, request, cancel) => endpoint.Region == configuration.Id
                    ? provider.GetRequiredService<InputLister>().Pin(team, request, cancel)
                    : new RegionDataClient(http, endpoint.Http).Post(
                        InputCalls.PinPath(team),
                        request,
                        InputJson.Default.PinRequest,
                        InputJson.Default.PinAnswer,
                        cancel),
                OwnToken = _ => Task.FromResult(key?.Token),
                IntroduceTo = key is RegionKey own ? (to, cancel) => own.Introduce(to, gateway, cancel) : null,
                Settings = provider.GetService<LiveRegion>(),
                Members = provider.GetService<Registrar>() is { } registrar
                    ? new RegionMembers(
                        registrar,
                        provider.GetRequiredService<RegionIdentity>(),
                        provider.GetRequiredService<JobHolders>(),
                        provider.GetRequiredService<ClusterDesk>(),
                        provider.GetRequiredService<NodeInstaller>(),
                        provider.GetService<AuditCopies>())
                    : null,
            };
        });
        services.AddSingleton<ILepton>(provider => provider.GetRequiredService<ClusterLepton>());
        services.AddSingleton<ScheduledSubmitter>(
            provider => order => provider.GetRequiredService<ClusterLepton>().SubmitScheduled(order));
        if (configuration.SignIn is { Required: true }) services.AddSignIn(configuration);
        if (configuration is { SignIn.Required: true, IsSeatOnly: false })
        {
            services.AddHostedService(
                provider => ActivatorUtilities.CreateInstance<KeyExpiryWatch>(provider, webhooks));
        }

        if (!configuration.IsSeatOnly)
        {
            services.AddHostedService<RecordFollower>();
            services.AddHostedService<FleetWatch>();
            services.AddHostedService<PeerWatch>();
            services.AddHostedService<CopyWatch>();
            services.AddDiskWatch(configuration);
            services.AddBuddyLogs();
            var history = configuration.Cluster is null ? "history.json" : $"history-{configuration.SiloPort}.json";
            services.AddHostedService(provider => ActivatorUtilities.CreateInstance<HistoryRecorder>(
                provider,
                Path.Combine(configuration.DataFolder, history),
                provider.GetRequiredService<ClusterLepton>()));     // With sign-in, ILepton is that of a request.
            services.AddLeptonTelemetry(configuration);
            services.AddSingleton(provider => new SecretKeys(
                configuration, provider.GetRequiredService<IRegionGateway>(), provider.GetRequiredService<TimeProvider>()));
            services.AddHostedService(provider => provider.GetRequiredService<SecretKeys>());
            services.AddSingleton<TaskSecrets>();
            services.AddSingleton<ReadSecret>(provider => async (team, name, cancel) =>
                (await provider.GetRequiredService<TaskSecrets>().Find(team, [name], directory.Self, cancel))[0].Value);
            services.AddTunnels(configuration);
        }

        builder.Host.UseOrleans(silo =>
        {
            silo.UseLeptonCluster(configuration, identity, start);
            silo.Services.AddKeyedSingleton<TimeProvider, SteadyClock>(TimeProviderNames.ActivationManagement);
            if (configuration.Cluster is not null)
            {
                OtherSilos.Announce(silo, configuration.Http.Port, RegionGateways.Metadata(configuration));
            }

            silo.Services.AddSingleton(made => ActivatorUtilities.CreateInstance<RegionGateways>(made, configuration));
            if (configuration.SignIn is { Required: true })
            {
                silo.GuardGrains(configuration);
            }
            else
            {
                silo.AdmitOwner(configuration);
            }

            // A region reads all its live rows when it begins. What takes longer is given up and begun anew, so it would never end: the default is 30 s.
            silo.Configure<GrainCollectionOptions>(o => o.ActivationTimeout = TimeSpan.FromMinutes(10));
            silo.Services.AddLeptonGrains();
            silo.AddLeptonWatch();
            silo.Services.AddLeptonFederation(directory, new FederationOptions());
        });
    }

    /// <summary>Signals are the process's business: a host must not stop by itself.</summary>
    private sealed class ProcessLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
