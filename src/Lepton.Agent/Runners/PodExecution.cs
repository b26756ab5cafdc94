using System.Net.Sockets;
using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;
using Lepton.Agent.Pods;
using Lepton.Agent.Pods.Wire;
using Lepton.Agent.Processes;
using Lepton.Kubernetes.Pods;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>A command in a pod. Its guard carries out the orders, and writes the end down.</summary>
internal sealed class PodExecution(
    Assignment assignment,
    AttemptFolder folder,
    AttemptPod pod,
    PodSite site,
    ExitWatch exits,
    TaskLimits limits,
    BootClock clock) : IExecution
{
    private const int Killed = 128 + Native.SigKill;

    /// <summary>A guard that has not exited so long after it was to kill is killed itself.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly string _control = AttemptPod.ControlOf(folder);
    private Task _last = Task.CompletedTask;
    private volatile bool _couldNotPause;

    /// <summary>The kernel's count of out-of-memory kills at the start; null: an earlier agent started it.</summary>
    public long? OomKillsBefore { get; init; }

    public DateTimeOffset? StartedAt =>
        Session.BootId == ProcessIdentity.ThisBoot ? clock.At(pod.StartedAt) : null;

    public ProcessIdentity Session => pod.Guard!.Value;

    public Task Exited { get; } = GuardProcess.Exit(pod.Guard!.Value, exits);

    public string? ExitRecord => GuardEnd.Read(_control) is null ? null : Path.Combine(_control, GuardWords.EndFile);

    public DateTimeOffset? PausedSince => clock.GetUtcNow() - new PauseMark(_control).Age;

    /// <summary>A pod that cannot be paused is ended, because it must not compute without a lease.</summary>
    public async Task Pause()
    {
        if (await Order(GuardWords.Pause) || await HasExited(s_patience / 10)) return;
        _couldNotPause = true;
        GuardProcess.Kill(Session);
    }

    public Task Resume() => Order(GuardWords.Resume);

    public void Stop(TimeSpan? grace) => BackgroundTask.Observe(Stopped(grace ?? TimeSpan.Zero));

    public Socket NewSocket(AddressFamily family)
    {
        using var line = GuardLine.Open(_control, PodStart.AnswerLimit) ?? throw new IOException("The pod has ended.");
        var version = family == AddressFamily.InterNetworkV6 ? "6" : "4";
        line.Send(new Frame(GuardWords.Socket, [(GuardWords.Family, version)]));
        return new Socket(new SafeSocketHandle(line.ReceiveDescriptors()[0], ownsHandle: true));
    }

    public async Task<ExecutionEnd> Collect()
    {
        var end = GuardEnd.Read(_control);
        var seen = !Has(GuardWords.StartedFile) && StartedAt is not null
            ? new(AttemptEndCause.NotStarted, null, "its pod ended before the command started")
            : Has(GuardWords.EvictedFile) ? await Evicted(end)
            : end is null ? await Vanished()
            : Judged(end);
        site.Janitor.Release(pod.Name);
        return seen;
    }

    private ExecutionEnd Judged(GuardEnd end) => end switch
    {
        { LeaseRanOut: true } => Lapsed(end.Code),
        { Code: 0 } => new(AttemptEndCause.Completed, 0, ""),
        { RanOutOfMemory: true } => OutOfMemory(end.Code),
        _ => new(
            AttemptEndCause.ExitNonZero,
            end.Code,
            ExitText.Of(end.Code, assignment.Run.Template.Command[0], folder.Log)),
    } with
    {
        ChildrenEndedInOrder = ExitText.SignalOf(end.Code) == Native.SigTerm && end.OthersEndedInOrder,
    };

    /// <summary>The exit code of an evicted command says nothing of its work, even if it is 0.</summary>
    private async Task<ExecutionEnd> Evicted(GuardEnd? end)
    {
        var status = (await Status())?.Conditions?.FirstOrDefault(c => c.Type == "DisruptionTarget");
        var why = status is null ? "Its pod was deleted or evicted." : $"Its pod was evicted ({status.Reason}).";
        var code = end?.Code ?? Killed;
        var how = ExitText.OfStopped(AttemptEndCause.Preempted, code, null);
        return new(AttemptEndCause.Preempted, code, $"{why} {how}")
        {
            ChildrenEndedInOrder = ExitText.SignalOf(code) is not { } signal
                || (signal == Native.SigTerm && end is { OthersEndedInOrder: true }),
        };
    }

    /// <summary>With cgroups v2, the kernel kills the guard too when the container's memory runs out.</summary>
    private async Task<ExecutionEnd> Vanished()
    {
        if (StartedAt is null) return new(AttemptEndCause.NodeLost, null, "the machine was restarted");
        if (_couldNotPause) return Lapsed(Killed);
        if (OomKills.Count() > OomKillsBefore) return OutOfMemory(Killed);
        var status = await Status();
        if (status?.ContainerStatuses?.Any(c => c.State?.Terminated?.Reason == "OOMKilled") == true)
        {
            return OutOfMemory(Killed);
        }

        const string Why = "the container of its pod was killed from outside. The program is not at fault.";
        return status?.Conditions?.Any(c => c.Type == "DisruptionTarget") == true
            ? await Evicted(null)
            : new(AttemptEndCause.NodeLost, null, Why);
    }

    private async Task<k8s.Models.V1PodStatus?> Status()
    {
        using var limit = new CancellationTokenSource(s_patience);
        try
        {
            return (await site.Api.Read(pod.Name, limit.Token))?.Status;
        }
        catch (Exception silent) when (silent is PodApiException or OperationCanceledException)
        {
            return null;
        }
    }

    private static ExecutionEnd Lapsed(int code) =>
        new(AttemptEndCause.LeaseExpired, code, "the lease of the node ran out, and the pod's guard ended the task");

    private ExecutionEnd OutOfMemory(int code) => new(
        AttemptEndCause.OutOfMemory,
        code,
        FormattableString.Invariant(
            $"killed by the kernel in its pod: more than {limits.Of(assignment).MemoryBytes >> 20}")
        + " MiB of memory were used. Ask for more memory.");

    private bool Has(string mark) => File.Exists(Path.Combine(_control, mark));

    private async Task Stopped(TimeSpan grace)
    {
        var isHeard = await Order(GuardWords.Stop, (GuardWords.Grace, PodWorkload.Milliseconds(grace)));
        if ((!isHeard || grace <= TimeSpan.Zero) && !await HasExited(grace + s_patience)) GuardProcess.Kill(Session);
    }

    private async Task<bool> HasExited(TimeSpan within)
    {
        await Exited.WaitAsync(within, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Exited.IsCompleted;
    }

    /// <summary>Orders take effect in the order of the calls. Returns false if the guard has not confirmed.</summary>
    private Task<bool> Order(string verb, params (string, string)[] fields)
    {
        lock (_gate)
        {
            var sent = _last.ContinueWith(
                _ => Send(new Frame(verb, fields)),
                CancellationToken.None,
                TaskContinuationOptions.LongRunning,
                TaskScheduler.Default);
            _last = sent;
            return sent;
        }
    }

    private bool Send(Frame order)
    {
        try
        {
            using var line = GuardLine.Open(_control, PodStart.AnswerLimit);
            return line?.Ask(order).Verb == GuardWords.Done;
        }
        catch (Exception gone) when (gone is IOException or InvalidDataException)
        {
            return false;
        }
    }
}
