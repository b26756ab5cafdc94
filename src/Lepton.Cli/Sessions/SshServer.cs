using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Links;

namespace Lepton.Cli.Sessions;

/// <summary>Runs the task's own sshd in an <c>exec</c> session, once for each connection.</summary>
internal sealed partial class SshServer(CommandContext context, TaskSessions sessions)
{
    private const int LongestAnswer = 4096;

    /// <summary>A stopping workspace ends its connections with SIGTERM.</summary>
    private const int Terminated = 143;

    public static string Script => string.Join(
        '\n', Launchers.Read("sshd.sh").Split('\n').Select(line => line.Trim()).Where(line => line is [not '#', ..]));

    /// <summary>What a task answers goes into the files of ssh, so only these forms are accepted.</summary>
    [GeneratedRegex(@"\A[A-Za-z0-9_][A-Za-z0-9_.@-]*\z")]
    public static partial Regex UserName { get; }

    [GeneratedRegex(@"\Assh-ed25519 [A-Za-z0-9+/]{68}\z")]
    public static partial Regex PublicKey { get; }

    /// <summary>Waits until the task runs.</summary>
    public static async Task<SshServer> Of(CommandContext context, string typed)
    {
        string id;
        try
        {
            id = await context.IdOf(typed);
        }
        catch (LeptonException several) when (several.Code == ProblemCodes.AmbiguousId)
        {
            if (await new Workspace(context, typed).Find(needsAllRegions: false) is not { } newest) throw;
            id = newest.Id;
        }

        var sessions = await TaskSessions.Find(context, id);
        var task = sessions.Task;
        if (!TaskStates.IsOver(task.State) || !task.Labels.ContainsKey(Workspace.Label)) return new(context, sessions);
        var job = await context.Lepton.GetJobAsync(task.Job, context.Cancel);
        var until = job.ExpiresAt is { } at ? $" Its files are kept until {at:u}." : "";
        throw LeptonException.Of(
            ProblemCodes.AlreadyEnded,
            $"The workspace {job.Name} has ended: {(task.State == "Succeeded" ? "it was idle." : task.Message)}",
            $"Continue it with `lepton dev {job.Name}`.{until}");
    }

    /// <summary>Returns the name to log in with.</summary>
    /// <exception cref="LeptonException">The task cannot serve ssh.</exception>
    public async Task<string> User()
    {
        using var session = await sessions.Exec(Request("user"), context.Cancel);
        return (await Answer(session, UserName)).Line;
    }

    /// <summary>Joins stdin and stdout with sshd. Its host key is on disk before ssh gets the first byte.</summary>
    public async Task<int> Serve(string user, SshKeys keys, string host)
    {
        var request = Request("serve", user, await keys.PublicKey());
        using var session = await sessions.Exec(request, context.Cancel);
        var (hostKey, following) = await Answer(session, PublicKey);
        await keys.Trust(host, hostKey);
        await context.Terminal.Raw(following, context.Cancel);
        // ssh sends SIGHUP when it exits. The reason for the session's end may arrive just after that.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            BackgroundTask.Run(async () =>
            {
                await Task.Delay(TimeSpan.FromSeconds(5), context.Time);
                session.Abort();
            });
        });
        try
        {
            var code = await new RemoteCommand(context, session, request).Run();
            if (code == Terminated) context.Print.Warn($"{sessions.Task.Id} is stopping, and has closed the session.");
            if (code != 0) await SayWhy(tries: code == Terminated ? 60 : 1);
            return code;
        }
        catch (LeptonException cut) when (cut.Code is ProblemCodes.Conflict or ProblemCodes.ServerUnreachable)
        {
            await SayWhy(tries: 20);
            throw;
        }
    }

    /// <summary>Says why the session's attempt has ended. The region hears of that after the session does.</summary>
    private async Task SayWhy(int tries)
    {
        var (id, number) = (sessions.Task.Id, sessions.Task.Attempts[^1].Number);
        try
        {
            for (; ; await Task.Delay(TimeSpan.FromMilliseconds(250), context.Time, context.Cancel))
            {
                var task = await context.Lepton.GetTaskAsync(id, context.Cancel);
                var ended = task.Attempts.FirstOrDefault(one => one.Number == number && one.End is not null);
                if (ended is null && task.State == "Running" && --tries > 0) continue;
                if (ended is not null) context.Print.Warn($"{id} has ended as {ended.End}. {ended.Message}");
                else if (task.State != "Running") context.Print.Warn($"{id} is {task.State}. {task.Message}");
                return;
            }
        }
        catch (LeptonException)
        {
            // The server is away or the key has ended, which the session's own error says.
        }
    }

    /// <summary>The audit log keeps the start of a command, so the name and the mode come before the script.</summary>
    internal static ExecRequest Request(string mode, string user = "", string key = "") =>
        new(["/bin/sh", "-c", "eval \"$4\"", "lepton-ssh", mode, user, key, Script], HasInput: true, null, null);

    /// <summary>Reads the script's first line. Returns it with the bytes that have come after it.</summary>
    private async Task<(string Line, byte[] Following)> Answer(SessionSocket session, Regex form)
    {
        var (printed, errors) = (new List<byte>(), "");
        while (printed.Count + errors.Length < LongestAnswer && await session.Receive(context.Cancel) is { } message)
        {
            if (message is SessionMessage.Error error) errors += error.Why;
            if (message is not SessionMessage.Bytes { Content.Span: [var stream, .. var bytes] }) break;
            if (stream == SessionSocket.Stdout) printed.AddRange(bytes);
            else errors += Encoding.UTF8.GetString(bytes);
            if (printed.IndexOf((byte)'\n') is not (>= 0 and var end)) continue;
            var line = Encoding.UTF8.GetString([.. printed[..end]]);
            if (form.IsMatch(line)) return (line, [.. printed[(end + 1)..]]);
            errors = $"Its answer '{line}' is not a user name or host key.";
            break;
        }

        context.Cancel.ThrowIfCancellationRequested();
        throw LeptonException.Of(
            ProblemCodes.Conflict,
            $"ssh cannot enter {sessions.Task.Id}. {(errors.Length > 0 ? errors.Trim() : "The session has ended.")}");
    }
}
