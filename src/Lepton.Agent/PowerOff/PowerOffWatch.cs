using Lepton.Agent.Processes;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.PowerOff;

/// <summary>
/// Powers a rented machine off when it has had no attempt and no lease for a time. So a region that is lost leaks no
/// machine. The time counts from the agent's start, also while it waits to join.
/// </summary>
internal sealed class PowerOffWatch(PowerOffOptions options, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_commandLimit = TimeSpan.FromMinutes(5);

    private static readonly Action<ILogger, double, string, Exception?> s_logRuns =
        LoggerMessage.Define<double, string>(
            LogLevel.Warning, 1, "The agent has had no attempt and no lease for {Seconds} s, so it {Action}");

    private static readonly Action<ILogger, string, Exception?> s_logFailed =
        LoggerMessage.Define<string>(LogLevel.Error, 2, "The machine is not powered off; the agent tries again: {Why}");

    private long _wantedAt = time.GetTimestamp();

    /// <summary>Whether no attempt keeps the machine on.</summary>
    public Func<bool> IsIdle { get; set; } = static () => true;

    /// <summary>
    /// Whether an attempt keeps the machine on. A paused one does not if another region restarts its task: the owner of
    /// a guest, or the buddy of a buddy job.
    /// </summary>
    public static bool KeepsOn(NodeId node, TaskId task, bool isPaused) =>
        !isPaused || (task.Owner == node.Region && !task.IsBuddy());

    /// <summary>The region has renewed the lease.</summary>
    public void Leased() => Restart();

    /// <summary>Runs until the command has succeeded.</summary>
    public async Task Run(CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(s_lookEvery, time);
        while (await timer.WaitForNextTickAsync(cancel))
        {
            if (await Look(cancel)) return;
        }
    }

    /// <summary>Runs the command if it is due. True: it has succeeded.</summary>
    public async Task<bool> Look(CancellationToken cancel)
    {
        if (!IsIdle()) Restart();
        if (time.GetElapsedTime(Volatile.Read(ref _wantedAt)) < options.After) return false;
        var action = options.Command is null ? "exits" : $"runs {options.Command}";
        s_logRuns(log, options.After.TotalSeconds, action, null);
        if (options.Command is null) return true;

        // A power-off ends this agent, and that must not end the command.
        var call = await EngineCall.Run(options.Command, [], s_commandLimit, CancellationToken.None).WaitAsync(cancel);
        if (!call.Ok) s_logFailed(log, call.Why, null);
        Restart();
        return call.Ok;
    }

    private void Restart() => Volatile.Write(ref _wantedAt, time.GetTimestamp());
}
