namespace Lepton.Hosting;

/// <summary>A check that callers share, and whose result is valid for a while.</summary>
/// <remarks>Its age counts from its start: the process may have stood still while the answer was on its way.</remarks>
internal sealed class RecentCheck(Func<Task> check, TimeSpan validFor, TimeProvider time)
{
    private readonly Lock _gate = new();
    private Task _running = Task.CompletedTask;
    private long _began = time.GetTimestamp();

    /// <summary>Completes when a check has ended that was still valid at this call, or began after it.</summary>
    public async ValueTask Ensure()
    {
        var called = time.GetTimestamp();
        while (time.GetElapsedTime(Volatile.Read(ref _began), called) > validFor) await Run();
    }

    /// <summary>Joins the check that is running, or starts one.</summary>
    public Task Run()
    {
        lock (_gate) return _running.IsCompleted ? _running = Start() : _running;
    }

    private async Task Start()
    {
        var began = time.GetTimestamp();
        await check();
        Volatile.Write(ref _began, began);
    }
}
