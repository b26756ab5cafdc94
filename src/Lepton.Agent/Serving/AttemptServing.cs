using System.Globalization;
using Lepton.Agent.Attempts;
using Lepton.Agent.Sessions;
using Lepton.Model;

namespace Lepton.Agent.Serving;

/// <summary>The part of an attempt that serves: its port, its probe, and the drain before its stop.</summary>
internal sealed class AttemptServing(
    ReplicaSpec spec,
    Assignment assignment,
    AttemptFolder folder,
    LocalReplicas replicas,
    TimeProvider clock,
    IAttemptReports reports) : IAttemptHook, IDisposable
{
    private readonly CancellationTokenSource _over = new();
    private ReplicaPort? _port;
    private LocalReplica? _replica;

    private AttemptId Attempt => assignment.Attempt;

    private string Port => _port!.Number.ToString(CultureInfo.InvariantCulture);

    public Task Reserve(Reservation reservation, CancellationToken cancel)
    {
        if (assignment.Run.IsSetupOnly) return Task.CompletedTask;
        Open(ReplicaPort.Take(folder));
        reservation.Placeholders["port"] = Port;
        return Task.CompletedTask;
    }

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        draft.Variables["LEPTON_ROOT_PATH"] = $"/services/{assignment.Run.Tenant}/{spec.Service}";
        if (_port is null) return Task.CompletedTask;
        draft.Variables["LEPTON_PORT"] = Port;
        draft.Variables.TryAdd("PORT", Port);
        return Task.CompletedTask;
    }

    public void Adopt()
    {
        if (ReplicaPort.Find(folder) is { } port) Open(port);
    }

    /// <summary>All members of a gang get a port, so that one command fits all. Only the first is probed.</summary>
    public void Started(RunningAttempt attempt)
    {
        if (_replica is null || assignment.Run.IndexInGroup != 0) return;
        BackgroundTask.Observe(Watch(_replica, attempt));
    }

    /// <summary>Ends new requests at once. The stop waits for the open ones, or until their time is over.</summary>
    /// <remarks>A replica that is broken has no use for that time.</remarks>
    public Task? Stopping(AttemptEndCause cause)
    {
        if (_replica?.Close() is not { } empty) return null;
        BackgroundTask.Observe(_over.CancelAsync());

        // A reclaim stops all members of a gang, and the first needs the others for its open requests.
        if (cause == AttemptEndCause.Preempted && assignment.Run is { IndexInGroup: > 0, Template.Preemptible: true })
        {
            empty = Task.Delay(assignment.Run.Template.Grace, clock);
        }

        var isWell = cause is AttemptEndCause.Cancelled or AttemptEndCause.Preempted or AttemptEndCause.Superseded;
        return isWell ? empty.WaitAsync(spec.Drain, clock) : Task.CompletedTask;
    }

    public Task Exited()
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Release() => Dispose();

    /// <summary>The token source stays usable, as a stop may still arrive. It holds no timer.</summary>
    public void Dispose()
    {
        if (_port is null) return;
        replicas.Remove(Attempt);
        _over.Cancel();
        _port.Dispose();
    }

    private void Open(ReplicaPort port) =>
        (_port, _replica) = (port, replicas.Add(Attempt, port.Number, isReady => reports.Ready(Attempt, isReady)));

    /// <summary>Probes the replica until it fails or is stopped.</summary>
    private async Task Watch(LocalReplica replica, RunningAttempt attempt)
    {
        var ports = new TaskPorts(Attempt.Task, attempt.Tree);
        var probe = new ReplicaProbe(
            replica, spec, ReplicaProbe.Client, () => ports.TakesLoopback(replica.Port), clock);
        try
        {
            var why = await probe.Run(seen => reports.Probed(Attempt, seen), _over.Token);
            attempt.Stop(AttemptEndCause.TimedOut, assignment.Run.Template.Grace, why);
        }
        catch (OperationCanceledException)
        {
            // The attempt is ending.
        }
    }
}
