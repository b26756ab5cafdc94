using System.Net.Sockets;
using Lepton.Links;

namespace Lepton.Agent.Sessions;

/// <summary>Carries the streams and the exit code of one command over its caller's WebSocket.</summary>
internal sealed class ExecSession(SessionSocket socket, AttemptSessions attempt, ExecRequest asked)
{
    private const byte EndOfInput = 4;

    /// <summary>Returns when the caller has left. The command is killed then.</summary>
    public async Task Run(SessionLaunch launch, CancellationToken aborted)
    {
        SessionProcess command;
        try
        {
            command = attempt.Start(launch, asked);
        }
        catch (SessionRefusedException refused)
        {
            await socket.SendError($"{refused.Message} {refused.Hint}".TrimEnd());
            await socket.Close();
            while (await socket.Receive(aborted) is not null) { }
            return;
        }

        using (command)
        using (var gone = CancellationTokenSource.CreateLinkedTokenSource(aborted))
        {
            var sending = Send(command, gone);
            await Receive(command, gone.Token, aborted);
            command.Kill();
            await socket.Close();
            await sending;
        }
    }

    private async Task Send(SessionProcess command, CancellationTokenSource gone)
    {
        var printing = Task.WhenAll(
            Print(command.Output, SessionSocket.Stdout, gone.Token),
            command.Errors is { } errors ? Print(errors, SessionSocket.Stderr, gone.Token) : Task.CompletedTask);
        var code = await command.ExitCode;
        var isCut = code != 0 && attempt.IsOver;
        if (await Task.WhenAny(printing, command.Gone) != printing) await gone.CancelAsync();
        await printing;
        await gone.CancelAsync();
        if (isCut) await socket.SendError("The task has ended, and the command with it.");
        else if (code < 0) await socket.SendError("The node has lost the exit code of the command.");
        else await socket.SendExit(code);
        await socket.Close();
    }

    private async Task Print(Socket from, byte stream, CancellationToken gone)
    {
        var buffer = new byte[SessionSocket.LargestPiece];
        buffer[0] = stream;
        while (await Read(from, buffer.AsMemory(1), gone) is > 0 and var length)
        {
            if (!await socket.Send(buffer.AsMemory(0, 1 + length))) return;
        }
    }

    /// <summary>An escaped process may hold the stream open. So at the end only what is there is read.</summary>
    private static async ValueTask<int> Read(Socket from, Memory<byte> buffer, CancellationToken gone)
    {
        try
        {
            try
            {
                return await from.ReceiveAsync(buffer, gone);
            }
            catch (OperationCanceledException)
            {
                var hasMore = from.Poll(0, SelectMode.SelectRead);
                return hasMore ? await from.ReceiveAsync(buffer, CancellationToken.None) : 0;
            }
        }
        catch (SocketException)
        {
            return 0;       // A terminal that nobody holds any more answers with EIO.
        }
    }

    private async Task Receive(SessionProcess command, CancellationToken gone, CancellationToken aborted)
    {
        var (isOpen, isAtLineStart) = (asked.HasInput, true);
        if (!isOpen && asked.Terminal is null) command.Input.Dispose();
        while (await socket.Receive(aborted) is { } message)
        {
            switch (message)
            {
                case SessionMessage.Size size when asked.Terminal is not null:
                    SessionCalls.Resize(command.Input, size.Window);
                    break;
                case SessionMessage.Bytes { Content: { IsEmpty: false } bytes } when isOpen:
                    isAtLineStart = bytes.Span[^1] is (byte)'\n' or (byte)'\r';
                    isOpen = await Write(command.Input, bytes, gone);
                    break;
                case SessionMessage.Eof when isOpen:
                    isOpen = false;
                    // A terminal cannot be half closed. Ctrl-D ends a line that has begun, and then the input.
                    byte[] keys = isAtLineStart ? [EndOfInput] : [EndOfInput, EndOfInput];
                    if (asked.Terminal is null) command.Input.Dispose();
                    else await Write(command.Input, keys, gone);
                    break;
            }
        }
    }

    /// <summary>Returns false once the command reads no more.</summary>
    private static async Task<bool> Write(Socket to, ReadOnlyMemory<byte> bytes, CancellationToken gone)
    {
        try
        {
            await to.SendAsync(bytes, gone);
            return true;
        }
        catch (Exception closed) when (closed is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
