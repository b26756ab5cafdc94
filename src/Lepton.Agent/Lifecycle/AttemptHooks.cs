using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Runs each stage of <see cref="IAttemptHook"/> for all hooks of an attempt, always in one order.</summary>
/// <param name="list">Null stands for a hook that this attempt does not need.</param>
internal sealed class AttemptHooks(params IAttemptHook?[] list) : IDisposable
{
    private readonly IAttemptHook[] _hooks = [.. list.OfType<IAttemptHook>()];

    public Task<AttemptEnd?> Admit(CancellationToken cancel) => FirstEnd(hook => hook.Admit(cancel));

    public async Task<Reservation> Reserve(CancellationToken cancel)
    {
        var reservation = new Reservation();
        foreach (var hook in _hooks) await hook.Reserve(reservation, cancel);
        return reservation;
    }

    public async Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        foreach (var hook in _hooks) await hook.Prepare(draft, cancel);
    }

    public Task<AttemptEnd?> BeforeStart(CancellationToken cancel) => FirstEnd(hook => hook.BeforeStart(cancel));

    public void Adopt() => Array.ForEach(_hooks, static hook => hook.Adopt());

    public void Started(RunningAttempt attempt) => Array.ForEach(_hooks, hook => hook.Started(attempt));

    public void Poll() => Array.ForEach(_hooks, static hook => hook.Poll());

    /// <summary>Returns null if no hook delays the stop.</summary>
    public Task? Stopping(AttemptEndCause cause) =>
        _hooks.Select(hook => hook.Stopping(cause)).OfType<Task>().ToList() is [_, ..] all ? Task.WhenAll(all) : null;

    public async Task Exited()
    {
        foreach (var hook in _hooks) await hook.Exited();
    }

    public async Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        foreach (var hook in _hooks) end = await hook.Ended(end, execution, cancel);
        return end;
    }

    public async Task<AttemptEnd> Finish(AttemptEnd end)
    {
        foreach (var hook in _hooks) end = await hook.Finish(end);
        return end;
    }

    public void Release() => Array.ForEach(_hooks, static hook => hook.Release());

    public void Dispose() => Array.ForEach(_hooks, static hook => (hook as IDisposable)?.Dispose());

    private async Task<AttemptEnd?> FirstEnd(Func<IAttemptHook, Task<AttemptEnd?>> stage)
    {
        foreach (var hook in _hooks)
        {
            if (await stage(hook) is { } end) return end;
        }

        return null;
    }
}
