using System.ComponentModel;
using System.Net;
using System.Net.Sockets;

namespace Lepton.Tests.Shared;

/// <summary>Passes TCP connections into the lab, or out of it. Disposing of it breaks them all.</summary>
internal sealed class LabPort : IDisposable
{
    private readonly Socket _listener;
    private readonly Func<Socket> _newSocket;
    private readonly IPEndPoint _target;
    private readonly CancellationTokenSource _closed = new();

    public LabPort(Socket listener, IPEndPoint address, Func<Socket> newSocket, IPEndPoint target)
    {
        (_listener, _newSocket, _target) = (listener, newSocket, target);
        listener.Bind(address);
        listener.Listen();
        Port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        _ = Accept(_closed.Token);
    }

    /// <summary>The port on which it listens.</summary>
    public int Port { get; }

    public void Dispose()
    {
        if (_closed.IsCancellationRequested) return;
        _closed.Cancel();
        _listener.Dispose();
        _closed.Dispose();
    }

    private static bool IsBreak(Exception failure) => failure
        is Win32Exception or IOException or OperationCanceledException or ObjectDisposedException;

    private static async Task Copy(Socket from, Socket to, CancellationToken closed)
    {
        var buffer = new byte[32 * 1024];
        try
        {
            for (int read; (read = await from.ReceiveAsync(buffer, closed)) > 0;)
            {
                await to.SendAsync(buffer.AsMemory(0, read), closed);
            }

            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception failure) when (IsBreak(failure))
        {
            // This ends the other direction too.
            to.Dispose();
        }
    }

    private async Task Accept(CancellationToken closed)
    {
        try
        {
            while (true) _ = Pass(await _listener.AcceptAsync(closed), closed);
        }
        catch (Exception failure) when (IsBreak(failure) && closed.IsCancellationRequested)
        {
        }
    }

    private async Task Pass(Socket caller, CancellationToken closed)
    {
        try
        {
            using var callee = _newSocket();
            await callee.ConnectAsync(_target, closed);
            caller.NoDelay = callee.NoDelay = true;
            await Task.WhenAll(Copy(caller, callee, closed), Copy(callee, caller, closed));
        }
        catch (Exception failure) when (IsBreak(failure))
        {
            // The caller sees its connection end.
        }
        finally
        {
            caller.Dispose();
        }
    }
}
