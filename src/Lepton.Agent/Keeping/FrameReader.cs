using System.Buffers.Binary;
using System.Net.Sockets;

namespace Lepton.Agent.Keeping;

/// <summary>Reads messages off a socket, on a thread that may wait.</summary>
internal sealed class FrameReader(Socket socket)
{
    private byte[] _buffer = new byte[16 * 1024];
    private int _from;
    private int _to;

    /// <summary>Null when the other end is gone.</summary>
    /// <exception cref="InvalidDataException">What comes is no message.</exception>
    public Frame? Next()
    {
        if (!Fill(4)) return null;
        var length = BinaryPrimitives.ReadInt32LittleEndian(_buffer.AsSpan(_from));
        if (length is <= 0 or > Frame.LongestBytes) throw new InvalidDataException($"A message between agent and keeper says it has {length} bytes.");
        if (!Fill(4 + length)) return null;
        var frame = Frame.Parse(_buffer.AsSpan(_from + 4, length));
        _from += 4 + length;
        return frame;
    }

    private bool Fill(int count)
    {
        if (_to - _from >= count) return true;
        if (_buffer.Length - _from < count)
        {
            var larger = _buffer.Length >= count ? _buffer : new byte[Math.Max(count, _buffer.Length * 2)];
            _buffer.AsSpan(_from, _to - _from).CopyTo(larger);
            (_buffer, _to, _from) = (larger, _to - _from, 0);
        }
        while (_to - _from < count)
        {
            // A thread that waits in Receive is also woken each time the other end reads what this end has sent.
            socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
            var read = socket.Receive(_buffer, _to, _buffer.Length - _to, SocketFlags.None, out var error);
            if (error != SocketError.Success || read == 0) return false;
            _to += read;
        }
        return true;
    }
}
