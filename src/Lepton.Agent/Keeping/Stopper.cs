namespace Lepton.Agent.Keeping;

/// <summary>The stop sequence: asked, given its grace, killed.</summary>
/// <param name="askFirst">Another way to ask the command, where a signal to its group might get lost; false: it did not arrive. Null: there is none.</param>
internal sealed class Stopper(IAttemptProcess process, Func<Task<bool>>? askFirst = null)
{
    private int _asked;

    /// <summary>Asks the process to stop within the grace; null = kill now. Further calls can only hasten it.</summary>
    public void Stop(TimeSpan? grace)
    {
        if (grace is not { } time || time <= TimeSpan.Zero)
        {
            process.Stop(TimeSpan.Zero, ask: false);
            return;
        }
        var first = Interlocked.Exchange(ref _asked, 1) == 0;
        process.Stop(time, ask: first && askFirst is null);
        if (first && askFirst is not null) BackgroundTask.Observe(Ask(askFirst, time));
    }

    private async Task Ask(Func<Task<bool>> other, TimeSpan grace)
    {
        if (!await other()) process.Stop(grace, ask: true);
    }
}
