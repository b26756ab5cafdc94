using System.Buffers;
using System.Text;

namespace Lepton.Cli.Waiting;

/// <summary>
/// The log of one of several tasks as whole lines, each behind the prefix of its task. A progress bar writes its states
/// over each other, with carriage returns between them: of these the newest is shown as a line of its own, once a
/// second at most while it moves; or beside the lines, where bars can move.
/// </summary>
internal sealed class PrefixedLines(string prefix, TimeProvider time)
{
    private static readonly TimeSpan StateEvery = TimeSpan.FromSeconds(1);

    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(prefix);
    private readonly ArrayBufferWriter<byte> _open = new();     // the last line, not ended yet
    private byte[] _shown = [];
    private long _shownAt;

    /// <summary>True: a bar is no line before it stands still; <see cref="Bar"/> has its newest state.</summary>
    public bool BarsMove { get; init; }

    /// <summary>True: a carriage return is a byte like any other.</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>Newest state of a progress bar that may still move; empty: there is none.</summary>
    public string Bar { get; private set; } = "";

    /// <summary>What is to be written now that these bytes have come.</summary>
    public ReadOnlyMemory<byte> Take(ReadOnlySpan<byte> bytes)
    {
        _open.Write(bytes);

        // A long line is looked at when it ends, and not with each of its pieces.
        var mayChange = bytes.Contains((byte)'\n')
            || (!IsVerbatim && (bytes.Contains((byte)'\r') || _open.WrittenSpan.StartsWith((byte)'\r')));
        if (!mayChange) return default;
        var text = new ArrayBufferWriter<byte>();
        var lines = _open.WrittenSpan;
        while (lines.IndexOf((byte)'\n') is >= 0 and var end)
        {
            Ended(lines[..end], text);
            lines = lines[(end + 1)..];
        }

        var isBar = !IsVerbatim && lines.Contains((byte)'\r');
        Bar = isBar && BarsMove ? Encoding.UTF8.GetString(lines[Newest(lines)]) : "";
        if (isBar && !BarsMove) Moved(lines[Newest(lines)], text);
        // Of the states of a bar only the newest is wanted again: what one writes in a week is not kept.
        byte[] rest = isBar ? [(byte)'\r', .. lines[Newest(lines).Start..]] : lines.ToArray();
        _open.ResetWrittenCount();
        _open.Write(rest);
        return text.WrittenMemory;
    }

    /// <summary>What is left of a log that ended without a newline.</summary>
    public ReadOnlyMemory<byte> End()
    {
        var text = new ArrayBufferWriter<byte>();
        if (_open.WrittenCount > 0) Ended(_open.WrittenSpan, text);
        return text.WrittenMemory;
    }

    private void Ended(ReadOnlySpan<byte> line, ArrayBufferWriter<byte> text)
    {
        var state = IsVerbatim ? line : line[Newest(line)];
        if (_shown.Length == 0 || !state.SequenceEqual(_shown)) Write(state, text);
        _shown = [];
    }

    private void Moved(ReadOnlySpan<byte> state, ArrayBufferWriter<byte> text)
    {
        if (state.IsEmpty || state.SequenceEqual(_shown)) return;
        if (_shown.Length > 0 && time.GetElapsedTime(_shownAt) < StateEvery) return;
        Write(state, text);
        (_shown, _shownAt) = (state.ToArray(), time.GetTimestamp());
    }

    private void Write(ReadOnlySpan<byte> line, ArrayBufferWriter<byte> text)
    {
        text.Write(_prefix);
        text.Write(line);
        text.Write("\n"u8);
    }

    /// <summary>What stands behind the last carriage return that anything follows.</summary>
    private static Range Newest(ReadOnlySpan<byte> line)
    {
        var end = line.Length;
        while (line[..end].LastIndexOf((byte)'\r') is >= 0 and var at)
        {
            if (line[(at + 1)..end].ContainsAnyExcept((byte)' ', (byte)'\t')) return (at + 1)..end;
            end = at;
        }

        return ..end;
    }
}
