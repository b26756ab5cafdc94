using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Keeping;

/// <summary>
/// Notices a keeper that lives and does nothing. The agent renews the lease all the while, so nobody else would: ends of tasks would not be heard of, and
/// nothing would start. One that was stopped goes on; one that hangs is ended, and only when its tasks have ended, too, may they start elsewhere.
/// </summary>
/// <param name="isSilent">Is told after each look whether a keeper is silent: then the node takes no new work.</param>
internal sealed partial class KeeperWatch(Keepers keepers, Action<bool> isSilent, ILogger log)
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(2);

    /// <summary>Looks, not time: a machine that slept, or is so busy that nobody gets to run, has nobody silent.</summary>
    private static readonly int s_lookAfter = (int)(SilentKeeper.LookAfter / s_every), s_endAfter = (int)(SilentKeeper.EndAfter / s_every);

    private readonly Dictionary<KeeperLink, int> _silences = [];

    /// <summary>Watches until it is cancelled.</summary>
    public async Task Run(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(s_every);
        try
        {
            while (await timer.WaitForNextTickAsync(stop)) await Look();
        }
        catch (OperationCanceledException)
        {
            // The agent goes down.
        }
    }

    /// <summary>Asks every keeper, and does what the answers to the last questions ask for.</summary>
    public async Task Look()
    {
        foreach (var keeper in keepers.Living.ToList())
        {
            if (keeper.Ask())
            {
                if (_silences.Remove(keeper, out var past) && past >= s_lookAfter) AnswersAgain(log, keeper.Pid);
                continue;
            }

            var silence = _silences[keeper] = _silences.GetValueOrDefault(keeper) + 1;
            if (silence < s_lookAfter) continue;
            if (SilentKeeper.Wake(keeper.Pid)) WasStopped(log, keeper.Pid);
            else if (silence == s_lookAfter) IsSilent(log, keeper.Pid, (int)SilentKeeper.LookAfter.TotalSeconds);
            if (silence >= s_endAfter) await Replace(keeper);
        }

        foreach (var gone in _silences.Keys.Where(k => k.IsLost).ToList()) _silences.Remove(gone);
        isSilent(_silences.Values.Any(silence => silence >= s_lookAfter));
    }

    private async Task Replace(KeeperLink keeper)
    {
        Hangs(log, keeper.Pid, (int)SilentKeeper.EndAfter.TotalSeconds);
        _silences.Remove(keeper);
        try
        {
            await keepers.Replace(keeper);
        }
        catch (InvalidOperationException failure)
        {
            NoOther(log, failure.Message);      // the next task that starts tries again
        }
    }

    [LoggerMessage(140, LogLevel.Warning, "The keeper of tasks (process {Pid}) has not answered for {Seconds} s: nothing new starts here until it does")]
    private static partial void IsSilent(ILogger log, int pid, int seconds);

    [LoggerMessage(
        141, LogLevel.Warning, "The keeper of tasks (process {Pid}) was stopped by a signal; it was told to continue")]
    private static partial void WasStopped(ILogger log, int pid);

    [LoggerMessage(142, LogLevel.Information, "The keeper of tasks (process {Pid}) answers again")]
    private static partial void AnswersAgain(ILogger log, int pid);

    [LoggerMessage(
        143, LogLevel.Error,
        "The keeper of tasks (process {Pid}) has not answered for {Seconds} s and was ended. "
        + "Its tasks are asked to end and continue in new attempts; another keeper is started")]
    private static partial void Hangs(ILogger log, int pid, int seconds);

    [LoggerMessage(144, LogLevel.Error, "No other keeper could be started: {Why}")]
    private static partial void NoOther(ILogger log, string why);
}
