using System.Buffers;
using System.Text;

namespace Lepton.Agent.Bars;

/// <summary>Reads the progress bars in an attempt's output, and leaves most of their redraws out of its log.</summary>
/// <remarks>The newest redraw is held back until other output follows, so each line keeps its final state.</remarks>
internal sealed class BarFilter(string folder, Func<TimeSpan> clock)
{
    private const string OffName = "bar.off";
    private const int FrameBytesAtMost = 2048;

    private static readonly TimeSpan s_shortestPause = TimeSpan.FromSeconds(2);

    private readonly ArrayBufferWriter<byte> _kept = new(), _held = new(), _moves = new();
    private readonly TrainingBar _training = new();
    private bool? _isOff;
    private TimeSpan? _firstAt;
    private TimeSpan _keepAt;
    private bool _followsBar;
    private bool _isNested;

    private static ReadOnlySpan<byte> CursorUp => "\u001b[A"u8;

    /// <summary>Leaves the output of the attempt in this folder as it is.</summary>
    public static void TurnOff(string folder) => File.WriteAllText(Path.Combine(folder, OffName), "");

    /// <summary>Returns what to add to the log. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Take(ReadOnlySpan<byte> output, bool isLast)
    {
        if (!_followsBar && !MayMatter(output)) return output;
        if (_isOff ??= File.Exists(Path.Combine(folder, OffName))) return output;
        var (before, now) = (_training.Progress, clock());
        _kept.ResetWrittenCount();
        while (!output.IsEmpty)
        {
            var length = output[0] is (byte)'\n' or (byte)'\b' ? 1
                : output[1..].IndexOfAny("\r\n\b"u8) is >= 0 and var end ? end + 1
                : output.Length;
            TakePiece(output[..length], now);
            output = output[length..];
        }

        if (isLast) Keep([]);
        if (_training.Progress != before) _training.Progress.Write(folder);
        return _kept.WrittenSpan;
    }

    private static bool MayMatter(ReadOnlySpan<byte> text) => text.Contains((byte)'\r') || text.IndexOf("%|"u8) >= 0
        || text.IndexOf("poch"u8) >= 0 || text.IndexOf("s/step"u8) >= 0;

    private void TakePiece(ReadOnlySpan<byte> piece, TimeSpan now)
    {
        // Keras erases its bar by backspaces. tqdm goes down to a nested bar by line feeds, and up again afterwards.
        var isMove = piece[0] == '\b' || (piece[0] == '\n' && _isNested);
        if (_followsBar && isMove && _moves.WrittenCount < FrameBytesAtMost)
        {
            _moves.Write(piece);
        }
        else if (_followsBar && _moves.WrittenCount == 0 && _held.WrittenCount < 2 * FrameBytesAtMost
            && piece.Count(CursorUp) * CursorUp.Length == piece.Length)
        {
            (_held.WrittenCount > 0 ? _held : _kept).Write(piece);
            _isNested = true;
        }
        else if (Read(piece, now) is { IsAlone: true } && piece[0] == '\r')
        {
            Redraw(piece, now);
        }
        else
        {
            Keep(piece);
            (_followsBar, _isNested) = (false, false);
        }
    }

    private BarFrame? Read(ReadOnlySpan<byte> piece, TimeSpan now)
    {
        if (piece.Length is < 6 or > FrameBytesAtMost || !MayMatter(piece)) return null;
        var text = Encoding.UTF8.GetString(piece).TrimStart('\r');
        var frame = BarFrame.Parse(text);
        if (frame is null) _training.TakeLine(text);
        else _training.Take(frame, piece.EndsWith(CursorUp) || _moves.WrittenSpan.Contains((byte)'\n'), now);
        return frame;
    }

    /// <summary>The pause between kept redraws grows with the run, to a minute.</summary>
    private void Redraw(ReadOnlySpan<byte> piece, TimeSpan now)
    {
        _held.ResetWrittenCount();
        _held.Write(_moves.WrittenSpan);
        _held.Write(piece);
        _moves.ResetWrittenCount();
        if (!_followsBar || now >= _keepAt)
        {
            Keep([]);
            var pause = (now - (_firstAt ??= now)) / 10;
            _keepAt = now + TimeSpan.FromTicks(Math.Clamp(pause.Ticks, s_shortestPause.Ticks, TimeSpan.TicksPerMinute));
        }

        (_followsBar, _isNested) = (true, piece.EndsWith(CursorUp));
    }

    private void Keep(ReadOnlySpan<byte> piece)
    {
        _kept.Write(_held.WrittenSpan);
        _kept.Write(_moves.WrittenSpan);
        _kept.Write(piece);
        _held.ResetWrittenCount();
        _moves.ResetWrittenCount();
    }
}
