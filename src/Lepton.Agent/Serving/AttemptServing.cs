using Lepton.Agent.Attempts;
using Lepton.Agent.Processes;
using Lepton.Agent.Sessions;
using Lepton.Model;

namespace Lepton.Agent.Serving;

/// <summary>The part of an attempt that serves: its port, its probe, and the drain before its stop.</summary>
internal sealed class AttemptServing : IDisposable
{
    private readonly AttemptId _attempt;
    private readonly ReplicaSpec _spec;
    private readonly AttemptTools _tools;
    private readonly IAttemptReports _reports;
    private readonly ReplicaPort _port;
    private readonly LocalReplica _replica;
    private readonly CancellationTokenSource _over = new();

    private AttemptServing(Assignment assignment, ReplicaPort port, AttemptTools tools, IAttemptReports reports)
    {
        (_attempt, _spec, _port, _tools) = (assignment.Attempt, assignment.Run.Template.Replica!, port, tools);
        _replica = tools.Replicas.Add(_attempt, port.Number, isReady => reports.Ready(_attempt, isReady));
        _reports = reports;
        Serves = assignment.Run.IndexInGroup == 0;
    }

    public int Port => _port.Number;

    /// <summary>All members of a gang get a port, so that one command fits all. Only the first is asked.</summary>
    private bool Serves { get; }

    /// <summary>Returns null for an attempt that is no replica.</summary>
    public static AttemptServing? Of(
        Assignment assignment, AttemptFolder folder, bool isAdopted, AttemptTools tools, IAttemptReports reports) =>
        assignment.Run is { Template.Replica: not null, IsSetupOnly: false }
        && (isAdopted ? ReplicaPort.Find(folder) : ReplicaPort.Take(folder)) is { } port
            ? new AttemptServing(assignment, port, tools, reports)
            : null;

    /// <summary>Probes the replica until it fails or is stopped.</summary>
    public async Task Watch(ProcessTree tree, Action<string> failed)
    {
        if (!Serves) return;
        var ports = new TaskPorts(_attempt.Task, tree);
        var probe = new ReplicaProbe(
            _replica, _spec, ReplicaProbe.Client, () => ports.TakesLoopback(Port), _tools.Clock);
        try
        {
            failed(await probe.Run(seen => _reports.Probed(_attempt, seen), _over.Token));
        }
        catch (OperationCanceledException)
        {
            // The attempt is ending.
        }
    }

    /// <summary>
    /// Ends new requests at once, and calls back when the open ones have ended or their time is over.
    /// </summary>
    /// <remarks>A replica that is broken has no use for that time.</remarks>
    public async Task Drain(AttemptEndCause cause, Action drained)
    {
        var empty = _replica.Close();
        BackgroundTask.Observe(_over.CancelAsync());
        var isWell = cause is AttemptEndCause.Cancelled or AttemptEndCause.Preempted or AttemptEndCause.Superseded;
        if (isWell)
        {
            await empty.WaitAsync(_spec.Drain, _tools.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        drained();
    }

    /// <summary>The token source stays usable, as a stop may still arrive. It holds no timer.</summary>
    public void Dispose()
    {
        _tools.Replicas.Remove(_attempt);
        _over.Cancel();
        _port.Dispose();
    }
}
