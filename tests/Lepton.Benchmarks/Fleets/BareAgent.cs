using System.Collections.Concurrent;
using System.Collections.Immutable;
using Lepton.Agent;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Link;
using Lepton.Agent.Tunnels;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Agents;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Benchmarks.Fleets;

/// <summary>
/// An agent without a machine. Its loop, connection and tunnels are the agent's own. Its GPUs have new metrics for each
/// heartbeat, and its attempts run until they are stopped.
/// </summary>
internal sealed class BareAgent : IAttemptHost, IAsyncDisposable
{
    public const int Gpus = 8;

    private const long Gib = 1L << 30;

    private static readonly AgentSettings s_settings = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5));
    private static readonly DeviceReading s_healthy = new(false, null, null, null);

    private readonly ConcurrentDictionary<AttemptId, DateTimeOffset> _running = new();
    private readonly ConcurrentDictionary<AttemptId, int> _pauses = new();
    private readonly ImmutableArray<Device> _devices;
    private readonly HttpsNodeLink _link;
    private readonly TunnelDialer _tunnels;
    private readonly AgentLoop _loop;
    private readonly Task _looping;
    private volatile bool _isOver;

    public BareAgent(PapersFile credentials, Uri silo)
    {
        var name = credentials.Now.Name;
        var node = new NodeId(new RegionId(name.Region), name.Node!);
        _devices =
        [
            .. Enumerable.Range(0, Gpus).Select(
                _ => new Device($"GPU-{Guid.NewGuid()}", DeviceKind.Gpu, "H100", 80 * Gib, false) { Island = 0 }),
        ];
        var labels = ImmutableSortedDictionary<string, string>.Empty;
        var spec = new NodeSpec(new Capacity(64_000, 512 * Gib), _devices, labels, AgentProcess.Version())
        {
            Abilities = AgentAbilities.All,
        };
        var http = new MachineHttp(() => credentials.Now, _ => new MachineName(MachineRole.Region, name.Region));
        _link = new HttpsNodeLink(silo, credentials, http, NullLogger.Instance);
        _tunnels = new TunnelDialer(
            node, new(silo, http.Over, credentials), _ => Task.CompletedTask, NullLoggerFactory.Instance, false);
        _loop = new AgentLoop(new(node, 1, spec, s_settings), _link, _ => { }, TimeProvider.System, NullLogger.Instance)
        {
            Leased = Leased,
            LongestWait = TimeSpan.FromMinutes(1),
            EndAnyway = () => _isOver ? AgentExit.HandedOver : null,
        };
        _looping = Task.Run(() => _loop.Run(this));
    }

    public DateTimeOffset LeasedAt { get; private set; }

    public bool HasLongLease { get; private set; }

    public int Running => Starts - Stops;

    public int Starts { get; private set; }

    public int Stops { get; private set; }

    public int Pauses { get; private set; }

    public int MostPauses => _pauses.Values.DefaultIfEmpty().Max();

    public int Resumes { get; private set; }

    public void Start(Assignment assignment)
    {
        Starts++;
        _loop.Started(assignment.Attempt, _running[assignment.Attempt] = DateTimeOffset.UtcNow);
    }

    public void Stop(AttemptId attempt, AttemptEndCause cause, TimeSpan? grace)
    {
        if (!_running.TryRemove(attempt, out _)) return;
        Stops++;
        _loop.Ended(attempt, AttemptEnd.Bare(cause, "", DateTimeOffset.UtcNow));
    }

    public void Pause(AttemptId attempt)
    {
        Pauses++;
        _pauses.AddOrUpdate(attempt, 1, (_, count) => count + 1);
        _loop.Paused(attempt, DateTimeOffset.UtcNow);
    }

    public void Resume(AttemptId attempt, TimeSpan paused) => Resumes++;

    public void KeepUntil(DateTimeOffset until)
    {
        // Its attempts write no checkpoints.
    }

    public void Forget(params IReadOnlyList<AttemptId> attempts)
    {
        // Its attempts leave no files.
    }

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        _loop.HandOver();
        await _looping;
        await _tunnels.DisposeAsync();
        await _link.DisposeAsync();
    }

    private void Leased(LeaseReply lease)
    {
        var (now, random) = (LeasedAt = DateTimeOffset.UtcNow, Random.Shared);
        HasLongLease = lease.IsLong;
        _tunnels.Want(!lease.NeedsNoTunnel);
        _loop.Sampled([.. _devices.Select(device => new DeviceLoad(
            device.Uuid,
            now,
            random.Next(1, 100),
            random.NextInt64(device.MemoryBytes),
            random.Next(40, 80),
            random.Next(100_000, 700_000),
            s_healthy))]);
        foreach (var (attempt, since) in _running)
        {
            _loop.Measured(attempt, new AttemptUsage((now - since).TotalSeconds, null, null, false));
        }
    }
}
