using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>An attempt in the hands of a keeper, as the agent sees it.</summary>
internal sealed class KeptProcess(KeeperLink keeper, string id, ProcessIdentity identity, TimeSpan grace) : IAttemptProcess
{
    private readonly TaskCompletionSource _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ProcessIdentity Identity => identity;

    /// <summary>Of its attempt; null: its keeper is of a release whose tasks print to no pipe.</summary>
    public string? Folder { get; init; }

    public Task Exited => _exited.Task;

    public RecordedEnd? End { get; private set; }

    public void Stop(TimeSpan grace, bool ask) =>
        keeper.Send(new Frame("stop", [("id", id), ("grace", Frame.Text((long)Math.Ceiling(grace.TotalMilliseconds))), ("ask", ask ? "1" : "0")]));

    /// <summary>Its keeper ended or hung while it ran: how it ended, nobody knows.</summary>
    public bool HasLostKeeper { get; private set; }

    /// <summary>The keeper tells how it ended; nobody of it lives.</summary>
    public void Ended(RecordedEnd end)
    {
        End = end;
        _exited.TrySetResult();
    }

    /// <summary>The keeper is gone, and with it the exit code to come: the task is asked to save its work, and can start again elsewhere.</summary>
    public async Task LoseKeeper(IExitWatch watch)
    {
        if (Exited.IsCompleted) return;
        HasLostKeeper = true;
        await ProcessHandle.EndWithoutKeeper(identity, watch, Folder, grace).Exited;
        _exited.TrySetResult();
    }
}
