using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Links;

namespace Lepton.Cli.Sessions;

/// <summary>Opens sessions in one running task.</summary>
internal sealed class TaskSessions(CommandContext context, TaskDetail task)
{
    /// <summary>Servers and proxies take 8 KiB for the first line of a request.</summary>
    private const int LongestQuery = 7_900;

    /// <summary>The task as it was when it was found.</summary>
    public TaskDetail Task => task;

    /// <summary>Waits until the task runs, and says why it waits. A task that is over is returned too.</summary>
    public static async Task<TaskSessions> Find(CommandContext context, string id)
    {
        var said = "";
        var task = await Polling.Until(c => context.Lepton.GetTaskAsync(id, c), HasBegun, context.Time, context.Cancel);
        context.TimeoutExit = ExitCodes.TimedOut;
        return new TaskSessions(context, task);

        bool HasBegun(TaskDetail now)
        {
            context.TimeoutExit = ExitCodes.Refused;
            if (now is { State: "Pending", Reason: { } why } && why != said)
            {
                said = why;
                context.Print.Note($"{now.Id} waits: {why}{(now.Evidence is { } evidence ? $", {evidence}" : "")}");
            }

            return now.State is not ("Pending" or "Leased" or "Starting");
        }
    }

    public Task<SessionSocket> Exec(ExecRequest request, CancellationToken cancel) =>
        request.ToQuery() is { Length: <= LongestQuery } query
            ? Open($"exec{query}", cancel)
            : throw new UsageException("The command is too long.", "Send it on stdin: lepton exec -i ID sh < FILE");

    public Task<SessionSocket> Connect(int port, CancellationToken cancel) => Open($"ports/{port}", cancel);

    /// <summary>Throws what <see cref="Connect"/> would, and the task sees no connection.</summary>
    public async Task Probe(int port, CancellationToken cancel) =>
        (await Open($"ports/{port}?probe=true", cancel)).Dispose();

    /// <summary>Runs a command and returns its stdout, or null if it did not succeed.</summary>
    public async Task<string?> Ask(IReadOnlyList<string> command, CancellationToken cancel)
    {
        using var session = await Exec(new ExecRequest(command, HasInput: false, null, null), cancel);
        using var printed = new MemoryStream();
        while (await session.Receive(cancel) is { } message)
        {
            if (message is SessionMessage.Bytes { Content.Span: [SessionSocket.Stdout, .. var text] })
            {
                printed.Write(text);
            }

            if (message is SessionMessage.Exit { Code: 0 }) return Encoding.UTF8.GetString(printed.ToArray());
        }

        cancel.ThrowIfCancellationRequested();
        return null;
    }

    /// <summary>Completes when the attempt that was found has ended. It waits out a server that is away.</summary>
    public async Task<TaskDetail> End(CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return await Polling.Until(
                    c => context.Lepton.GetTaskAsync(task.Id, c), HasEnded, context.Time, cancel);
            }
            catch (LeptonException away) when (ProblemCodes.IsTransient(away.Code))
            {
                context.Print.Warn(away.Message);
            }
        }

        bool HasEnded(TaskDetail now) => now.Attempt != task.Attempt || !TaskStates.InFlight.Contains(now.State);
    }

    private async Task<SessionSocket> Open(string route, CancellationToken cancel)
    {
        var path = $"api/v1/tasks/{task.Job}/{task.Index}/{route}";
        return new SessionSocket(await context.WebSockets.Open(path, SessionSocket.KeepAlive, cancel));
    }
}
