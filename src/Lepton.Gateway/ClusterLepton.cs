using System.Reflection;
using System.Runtime.InteropServices;
using Lepton.Client.Cluster;
using Lepton.Client.Watching;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Model;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Client;

/// <summary>
/// Lepton from inside a region: lists out of the region's own grains, everything else as messages to the machine that owns it, in
/// whichever region. Any region answers for all; one that is out of reach is an error with a name, never a wait without end.
/// </summary>
public sealed partial class ClusterLepton : ILepton
{
    /// <summary>How long another region's REST API may take.</summary>
    public static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);

    private readonly IGrainFactory _grains;
    private readonly RegionDirectory _directory;
    private readonly TimeProvider _time;
    private readonly Func<RegionEndpoint, ILogStore> _logs;
    private readonly Func<RegionEndpoint, string?, ILepton> _peers;
    private readonly MachineAsker _asker;
    private readonly FleetPicture _fleet;
    private readonly JobIntake _intake;
    private readonly IdResolver _ids;
    private readonly OutputIndex _outputs;
    private readonly Caller _caller = Caller.Local;
    private readonly SignedIn? _signedIn;

    /// <param name="grains">Grains of the own region.</param>
    /// <param name="gateway">To the machines of all regions, the own one too.</param>
    /// <param name="logs">The logs that a region keeps. Asked often: keep one for each region.</param>
    /// <param name="peers">Another region's API, for its lists; null = over HTTP. Asked often: keep one for each region.</param>
    public ClusterLepton(
        IGrainFactory grains,
        IRegionGateway gateway,
        RegionDirectory directory,
        TimeProvider time,
        Func<RegionEndpoint, ILogStore> logs,
        Func<RegionEndpoint, ILepton>? peers = null)
    {
        _grains = grains;
        _directory = directory;
        _time = time;
        _logs = logs;
        _peers = peers is null ? new PeerClients(endpoint => HttpLepton.NewHttpClient(endpoint.Http, s_retryTimeout)).Of : (endpoint, _) => peers(endpoint);
        _asker = new MachineAsker(gateway);
        _fleet = new FleetPicture(_asker, directory, time);
        _intake = new JobIntake(directory, time);
        _outputs = new OutputIndex(time);
        _ids = new IdResolver(directory, ListJobsAsync);
        _watch = new Lazy<WatchHub>(NewHub);
        _memory = new Lazy<PeerMemory>(() => new PeerMemory(MemoryFile));
    }

    /// <summary>Connections to the APIs of other regions; null: plain ones.</summary>
    public Func<RegionEndpoint, HttpClient>? PeerConnections
    {
        init
        {
            if (value is not null) _peers = new PeerClients(value).Of;
        }
    }

    /// <summary>Who asks another region in the caller's place; null for a region that is asked directly.</summary>
    internal Func<RegionEndpoint, ILepton?> Relay
    {
        init
        {
            var direct = _peers;
            _peers = (region, token) => value(region) ?? direct(region, token);
        }
    }

    private ClusterLepton(ClusterLepton server, Caller caller, SignedIn? signedIn)
    {
        (_grains, _directory, _time, _logs, _peers) = (server._grains, server._directory, server._time, server._logs, server._peers);
        (_asker, _fleet, _intake, _caller) = (server._asker, server._fleet, server._intake, caller);
        (_outputs, _watch, _memory, _signedIn) = (server._outputs, server._watch, server._memory, signedIn);
        (Artifacts, Contents, Series, Streams) = (server.Artifacts, server.Contents, server.Series, server.Streams);
        (Keys, OwnToken, Members) = (server.Keys, server.OwnToken, server.Members);
        TeamArtifacts = server.TeamArtifacts;
        (Settings, Disagreements) = (server.Settings, server.Disagreements);
        _ids = new IdResolver(_directory, ListJobsAsync);
    }

    /// <summary>Opens an artifact wherever it lies, to name very many outputs. Null: only the first are told.</summary>
    public Func<ArtifactRef, CancellationToken, Task<Stream>>? Artifacts { get; init; }

    private RegionId Self => _directory.Self;

    /// <summary>The team whose work lists show; null = every team's.</summary>
    private TenantId? Shown => _caller.IsOperator ? null : _caller.Team;

    private IReadOnlyList<RegionId> AllRegions => [.. _directory.Regions.Select(r => r.Region)];

    /// <summary>The same server for somebody else. Without this call everything is asked by <see cref="Caller.Local"/>.</summary>
    public ClusterLepton For(Caller caller) => new(this, caller, null);

    /// <summary>The same server for somebody who has shown a key.</summary>
    public ClusterLepton For(SignedIn caller) => new(this, caller.Caller, caller);

    /// <summary>What this region shows to others when it asks for itself; null: nobody signs in.</summary>
    public Func<CancellationToken, Task<string?>>? OwnToken { get; init; }

    public Task<ServerVersion> GetVersionAsync(CancellationToken cancel = default) => Task.FromResult(new ServerVersion
    {
        Version = typeof(ClusterLepton).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown",
        Api = "v1",
        Region = Self.Value,
        Runtime = RuntimeInformation.FrameworkDescription,
        Fleet = [.. _directory.Regions.Select(r => r.Region.Value)],
        SignIn = Keys is not null,
    });

    /// <exception cref="StoreUnavailableException">It has left the fleet: to whoever asks, it is silent.</exception>
    private RegionEndpoint EndpointOf(RegionId region) =>
        _directory.All.FirstOrDefault(known => known.Region == region)
        ?? throw new StoreUnavailableException($"Region {region} does not belong to the fleet.", false);

    /// <summary>Another region's answer, within the time a person is willing to wait for a list.</summary>
    /// <remarks>
    /// It judges the caller by the key that it is shown. Where nobody signs in, it takes everybody for an operator, and is
    /// not asked for a caller who is none.
    /// </remarks>
    private async Task<T> AskPeer<T>(
        RegionId region,
        Func<ILepton, CancellationToken, Task<T>> ask,
        CancellationToken cancel,
        TimeSpan? patience = null)
    {
        var limitOfAnswer = patience ?? PeerTimeout;
        if (_signedIn is null && !_caller.IsOperator) throw MachineAsker.Unreachable(region, $"its lists cannot be read in the name of {_caller.Name} of team {_caller.Team}");
        using var limit = new CancellationTokenSource(limitOfAnswer, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        try
        {
            var token = _signedIn?.Token ?? (OwnToken is null ? null : await OwnToken(either.Token));
            return await ask(_peers(EndpointOf(region), token), either.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw MachineAsker.Unreachable(region, $"no answer within {limitOfAnswer.TotalSeconds:0} s");
        }
        catch (StoreUnavailableException e)
        {
            throw MachineAsker.Unreachable(region, e.Message);
        }
        catch (LeptonException e) when (e.Problem.Status == 401)
        {
            // A new key is on its way there; that of a region's owner counts in that region only.
            throw MachineAsker.Unreachable(region, $"it does not take the key of {_caller.Name}: {e.Message}");
        }
        catch (LeptonException e) when (e.Code is ProblemCodes.ServerUnreachable or ProblemCodes.UnexpectedAnswer)
        {
            throw MachineAsker.Unreachable(region, e.Message);
        }
    }

    /// <summary>A read of the own region's rows, its failures turned into errors a person can act on.</summary>
    private async Task<T> Query<T>(Func<IQueryGrain, Task<T>> read, string? cursor)
    {
        try
        {
            return await read(_grains.GetGrain<IQueryGrain>(0));
        }
        catch (ArgumentException e) when (cursor is not null)
        {
            throw LeptonException.Of(ProblemCodes.BadParameter, $"cursor '{cursor}' is none of this list.", "Begin again without a cursor.", inner: e);
        }
        catch (StoreUnavailableException e)
        {
            throw LeptonException.Of(ProblemCodes.StoreUnavailable, e.Message, "Ask again; the region's log says what its store lacks.", inner: e);
        }
        catch (Exception e) when (e is TimeoutException or OrleansException)
        {
            throw MachineAsker.Unreachable(Self, e.Message);
        }
    }
}
