using System.Globalization;
using System.Net.WebSockets;
using System.Text;

namespace Lepton.Links;

/// <summary>
/// One end of the WebSocket of a session in a task. Binary messages carry bytes, and text messages carry the rest.
/// A broken connection throws nothing: sends return false, and receives return null.
/// </summary>
internal sealed class SessionSocket(WebSocket socket) : IDisposable
{
    /// <summary>The silo names the attempt to the agent in this header.</summary>
    public const string AttemptHeader = "Lepton-Attempt";

    /// <summary>Each binary message from a command begins with one of these bytes.</summary>
    public const byte Stdout = 1, Stderr = 2;

    public const int LargestPiece = 32 << 10;

    /// <summary>Frames at this pace keep proxies open, and find a peer that has died behind full buffers.</summary>
    public static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _sending = new(1);
    private readonly byte[] _received = new byte[LargestPiece];

    public Task<bool> Send(ReadOnlyMemory<byte> bytes) => Send(bytes, WebSocketMessageType.Binary);

    /// <summary>The sender has no more bytes. It may still receive.</summary>
    public Task<bool> SendEof() => Say("eof");

    public Task<bool> SendSize(WindowSize size) => Say($"size {size.Rows} {size.Columns}");

    public Task<bool> SendExit(int code) => Say($"exit {code}");

    /// <summary>The session ends for a reason that is not the command's.</summary>
    public Task<bool> SendError(string why) => Say($"error {why}");

    /// <summary>The bytes of a message are valid until the next call. Text that is not known is passed over.</summary>
    public async ValueTask<SessionMessage?> Receive(CancellationToken cancel)
    {
        try
        {
            for (var length = 0; ;)
            {
                var piece = await socket.ReceiveAsync(_received.AsMemory(length), cancel);
                if (piece.MessageType == WebSocketMessageType.Close) return null;
                length += piece.Count;
                if (!piece.EndOfMessage && length < _received.Length) continue;
                if (piece.MessageType == WebSocketMessageType.Binary)
                {
                    return new SessionMessage.Bytes(_received.AsMemory(0, length));
                }

                if (Read(Encoding.UTF8.GetString(_received, 0, length)) is { } message) return message;
                length = 0;
            }
        }
        catch (Exception failure) when (IsBreak(failure))
        {
            return null;
        }
    }

    /// <summary>Tells the peer that nothing more is sent or wanted.</summary>
    public Task Close() => InTurn(() => socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, default));

    /// <summary>Breaks the connection, and with it each send and receive that waits.</summary>
    public void Abort() => socket.Abort();

    public void Dispose() => socket.Dispose();

    private static SessionMessage? Read(string text) => text.Split(' ') switch
    {
        ["eof"] => new SessionMessage.Eof(),
        ["size", var rows, var columns] when Number(rows) is { } r && Number(columns) is { } c =>
            new SessionMessage.Size(new WindowSize(r, c)),
        ["exit", var code] when Number(code) is { } number => new SessionMessage.Exit(number),
        ["error", _, ..] => new SessionMessage.Error(text["error ".Length..]),
        _ => null,
    };

    private static ushort? Number(string text) =>
        ushort.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static bool IsBreak(Exception failure) =>
        failure is WebSocketException or IOException or OperationCanceledException or ObjectDisposedException;

    private Task<bool> Say(string text) => Send(Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text);

    private Task<bool> Send(ReadOnlyMemory<byte> bytes, WebSocketMessageType type) =>
        InTurn(() => socket.SendAsync(bytes, type, endOfMessage: true, default).AsTask());

    private async Task<bool> InTurn(Func<Task> send)
    {
        await _sending.WaitAsync();
        try
        {
            await send();
            return true;
        }
        catch (Exception failure) when (IsBreak(failure))
        {
            return false;
        }
        finally
        {
            _sending.Release();
        }
    }
}

/// <summary>What the other end of a <see cref="SessionSocket"/> has sent.</summary>
internal closed record SessionMessage
{
    public sealed record Bytes(ReadOnlyMemory<byte> Content) : SessionMessage;

    public sealed record Eof : SessionMessage;

    public sealed record Size(WindowSize Window) : SessionMessage;

    public sealed record Exit(int Code) : SessionMessage;

    public sealed record Error(string Why) : SessionMessage;
}
