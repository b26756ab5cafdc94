using System.Net.Sockets;

namespace Lepton.Links;

/// <summary>Joins a TCP connection with a session. Both ends of a forwarded port do the same.</summary>
internal static class PortSplice
{
    /// <summary>
    /// Copies both ways until both are closed. If the session ends early, the TCP connection is reset, so that nobody
    /// takes a part for the whole.
    /// </summary>
    public static async Task Run(Socket tcp, SessionSocket session, CancellationToken cancel)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var sending = Send(tcp, session, written.Task, over.Token);
        var isWhole = false;
        while (await session.Receive(cancel) is { } message)
        {
            if (written.Task.IsCompleted) continue;
            try
            {
                if (message is SessionMessage.Bytes bytes) await tcp.SendAsync(bytes.Content, cancel);
                if (message is not SessionMessage.Eof) continue;
                isWhole = true;
                tcp.Shutdown(SocketShutdown.Send);
            }
            catch (Exception closed) when (closed is SocketException or OperationCanceledException)
            {
                // The program reads no more. What it has sent is still delivered.
            }

            written.SetResult();
        }

        await over.CancelAsync();
        await sending;
        if (!isWhole) tcp.Close(timeout: 0);
    }

    private static async Task Send(Socket tcp, SessionSocket session, Task written, CancellationToken over)
    {
        var buffer = new byte[SessionSocket.LargestPiece];
        try
        {
            while (await tcp.ReceiveAsync(buffer, over) is > 0 and var length)
            {
                if (!await session.Send(buffer.AsMemory(0, length))) return;
            }

            await session.SendEof();
            await written.WaitAsync(over);
        }
        catch (Exception broken) when (broken is SocketException or OperationCanceledException)
        {
            // A close without "eof" resets the connection at the other end.
        }

        await session.Close();
    }
}
