using Lepton.Agent.Environments;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Health;

/// <summary>Raises and clears the conditions of a node that cannot write, or cannot start a process.</summary>
/// <param name="keepers">Null: tasks run in pods, so the agent need not be able to start a process.</param>
internal sealed class NodeProbes(
    NodeId node,
    string stateFolder,
    NodeConditions conditions,
    EnvironmentStore environments,
    Keepers? keepers,
    TimeProvider clock)
{
    private const int RoundsPerThoroughProbe = 30;

    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_startWithin = TimeSpan.FromSeconds(30);

    /// <summary>A program may clean up before it exits, so a fault still explains a failure this much later.</summary>
    private static readonly TimeSpan s_remembered = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private (DiskFault Fault, DateTimeOffset At)? _last;
    private int _processes;
    private volatile bool _cannotStart;

    /// <param name="endAttempts">Called while the lease file cannot be renewed, which would pause all for good.</param>
    public async Task Run(Action endAttempts, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(s_every);
        environments.Reclaim();
        for (var round = 1L; await timer.WaitForNextTickAsync(stop); round++)
        {
            var fault = Disk(isThorough: round % RoundsPerThoroughProbe == 0);
            if (fault is { IsFull: true }) environments.Reclaim();
            if (fault is { IsBroken: true } && fault.Folder == stateFolder) endAttempts();
            if (_cannotStart) await Processes();
        }
    }

    /// <summary>Probes the folders now. Only a thorough probe clears the condition.</summary>
    public DiskFault? Disk(bool isThorough)
    {
        lock (_gate)
        {
            isThorough |= conditions.Of(NodeConditionKind.Disk) is not null;
            var fault = DiskProbe.Run(stateFolder, isThorough);
            if (fault is not null) _last = (fault, clock.GetUtcNow());
            conditions.Set(NodeConditionKind.Disk, fault?.Message);
            return fault;
        }
    }

    /// <summary>The fault that the disk has now, or had in the last moments of a run.</summary>
    public DiskFault? DiskSince(DateTimeOffset startedAt)
    {
        if (Disk(isThorough: false) is { } present) return present;
        lock (_gate)
        {
            var now = clock.GetUtcNow();
            return _last is var (fault, at) && at >= startedAt && now - at < s_remembered ? fault : null;
        }
    }

    /// <summary>Starts a shell that forks, as a task is started. Returns why that fails, or null.</summary>
    public async Task<string?> Processes()
    {
        if (keepers is null) return null;
        var task = new TaskId(new JobId(node.Region, "probe"), Environment.ProcessId);
        var attempt = new AttemptId(task, Interlocked.Increment(ref _processes));
        var folder = Path.Combine(stateFolder, "keeper");
        var launch = new Launch(
            attempt, folder, folder, ["/bin/sh", "-c", "(:) && :"], new Dictionary<string, string>(), TimeSpan.Zero);
        string? why = null;
        try
        {
            var process = await keepers.Start(launch).WaitAsync(s_startWithin);
            await process.Exited.WaitAsync(s_startWithin);
            keepers.Forget([attempt]);
            if (process.End is { Code: > 0 and var code, LeaseRanOut: false }) why = CannotStart($"exit code {code}");
        }
        catch (Exception failure)
        {
            why = CannotStart(failure.Message.TrimEnd('.'));
        }

        lock (_gate)
        {
            _cannotStart = why is not null;
            conditions.Set(NodeConditionKind.Processes, why, nameof(NodeProbes));
        }

        return why;
    }

    private static string CannotStart(string cause) =>
        $"The agent cannot start a process ({cause}). Check its limits on processes, open files and memory.";
}
