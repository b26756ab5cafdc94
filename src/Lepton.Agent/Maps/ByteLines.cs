namespace Lepton.Agent.Maps;

/// <summary>Splits a stream into lines without decoding them.</summary>
internal sealed class ByteLines(Stream stream, byte separator = (byte)'\n')
{
    public const int BytesAtMost = 256 << 20;

    private byte[] _buffer = new byte[1 << 16];
    private int _start;
    private int _end;

    /// <summary>The last line that was returned had no line break, so its writer may have died in it.</summary>
    public bool IsCut { get; private set; }

    /// <summary>The line is valid until the next call. Null: the stream has ended.</summary>
    /// <exception cref="InvalidDataException">The line is too long.</exception>
    public ReadOnlyMemory<byte>? Next()
    {
        for (var searched = 0; ;)
        {
            var rest = _buffer.AsMemory(_start, _end - _start);
            if (rest.Span[searched..].IndexOf(separator) is >= 0 and var at)
            {
                _start += searched + at + 1;
                return rest[..(searched + at)];
            }

            searched = rest.Length;
            if (searched >= BytesAtMost) throw new InvalidDataException($"a line has over {BytesAtMost >> 20} MiB");
            if (_end == _buffer.Length)
            {
                var next = searched > _buffer.Length / 2 ? new byte[_buffer.Length * 2] : _buffer;
                rest.CopyTo(next);
                (_buffer, _start, _end) = (next, 0, searched);
            }

            var read = stream.Read(_buffer, _end, _buffer.Length - _end);
            _end += read;
            if (read > 0) continue;
            if (searched == 0) return null;
            (IsCut, _start) = (true, _end);
            return _buffer.AsMemory(_end - searched, searched);
        }
    }
}
