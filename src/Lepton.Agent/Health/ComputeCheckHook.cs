using Lepton.Agent.Attempts;
using Lepton.Agent.Devices.Watching;
using Lepton.Model;

namespace Lepton.Agent.Health;

/// <summary>Checks the driver before an attempt, and its GPUs after an early failure, but never in between.</summary>
internal sealed class ComputeCheckHook(Assignment assignment, ComputeChecks checks, TimeProvider clock)
    : IAttemptHook, IDisposable
{
    /// <summary>Before a task with this variable starts, all free GPUs are checked. The doctor sets it.</summary>
    public const string Variable = "DOCTOR_CHECK_GPUS";

    /// <summary>A program may load its data for minutes before it first uses CUDA.</summary>
    private static readonly TimeSpan s_early = TimeSpan.FromMinutes(10);

    private readonly List<string> _devices = [.. assignment.Devices.OrEmpty().Select(grant => grant.Uuid)];

    /// <summary>Claims the attempt's devices at once. Null: it has nothing to do with GPUs.</summary>
    public static ComputeCheckHook? For(Assignment assignment, ComputeChecks? checks, TimeProvider clock)
    {
        if (checks is null || (assignment.Devices.IsDefaultOrEmpty && !AsksForCheck(assignment))) return null;
        var hook = new ComputeCheckHook(assignment, checks, clock);
        checks.Claim(assignment.Attempt, hook._devices);
        return hook;
    }

    public async Task<AttemptEnd?> BeforeStart(CancellationToken cancel)
    {
        if (AsksForCheck(assignment)) await Wait(checks.Run(checks.Free()), cancel);
        await Wait(checks.RunningOn(_devices), cancel);

        // A program that falls back to the CPU would succeed, so no failure would lead to a check.
        await Wait(checks.CheckDriver(assignment.Attempt.Task.Job, _devices), cancel);

        // The grant of a closed GPU is older than its verdict, or comes from a region that keeps none.
        return checks.ReportClosed(_devices) is { } closed
            ? AttemptEnd.Bare(AttemptEndCause.NotStarted, Words(closed), clock.GetUtcNow()) with { IsNodeFault = true }
            : null;
    }

    public async Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        Release();

        // After an update of the driver, a container does not even start, and that is excused already.
        var cause = end.ProgramCause ?? end.Cause;
        var hasFailed = cause is AttemptEndCause.ExitNonZero or AttemptEndCause.Internal;
        if (!hasFailed || execution.WasEndedForDisk || clock.GetUtcNow() - execution.StartedAt > s_early) return end;
        var blame = checks.Blame(_devices);
        await Wait(blame, cancel);
        if (!blame.IsCompletedSuccessfully || await blame is not { } verdict) return end;
        var excused = AttemptHealth.Excused(end.Saying(Words(verdict)), hasStarted: true);

        // No task causes an update, which may reach many nodes at once. So its free attempts have no limit.
        return excused with { ProgramCause = verdict.Outcome == ComputeOutcome.DriverFailed ? null : cause };
    }

    public void Release() => checks.Release(assignment.Attempt);

    public void Dispose() => Release();

    private static bool AsksForCheck(Assignment assignment) => assignment.Run.Template.Env.ContainsKey(Variable);

    private static string Words(ComputeCheck verdict) => $"Its GPU fails the compute check: {verdict.Text}";

    /// <summary>An attempt that is stopped, or whose agent leaves, goes on without the verdict.</summary>
    private static async Task Wait(Task check, CancellationToken cancel) =>
        await check.WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
