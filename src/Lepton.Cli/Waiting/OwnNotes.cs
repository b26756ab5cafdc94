using System.Buffers;
using System.Text;
using Lepton.Cli.Output;
using Lepton.Client;

namespace Lepton.Cli.Waiting;

/// <summary>Takes Lepton's notes out of a log and prints them on stderr. What remains is the program's bytes.</summary>
/// <param name="prefix">Stands before each note, to tell whose it is.</param>
internal sealed class OwnNotes(Printer print, string prefix = "")
{
    /// <summary>A log travels in pieces, so a page can end in a part of a note.</summary>
    private const int LongestNote = 4096;

    private byte[] _held = [];
    private long _next;
    private bool _isBuilding;
    private bool _hasBuilt;

    /// <summary>Bytes that the program has printed are missing.</summary>
    public bool HasGap { get; private set; }

    private static ReadOnlySpan<byte> Begin => "[lepton: "u8;

    /// <summary>The log of the next attempt begins. True: the one before only set the node up.</summary>
    public bool BeginAttempt()
    {
        var hasBuilt = _hasBuilt;
        (_isBuilding, _hasBuilt, _next) = (false, false, 0);
        return hasBuilt;
    }

    /// <summary>Takes the pages of an attempt, in order from its first byte.</summary>
    public ReadOnlyMemory<byte> Take(LogPage page)
    {
        HasGap |= page.Offset > _next || (page.Complete && page.Offset < _next);
        _next = Math.Max(_next, page.Next);
        return Take(page.Bytes.Span, page.Next < page.Length);
    }

    /// <summary>At the end of an attempt's log, returns what was held back as the start of a note.</summary>
    public ReadOnlyMemory<byte> End()
    {
        var own = new ArrayBufferWriter<byte>();
        Pass(_held, own);
        _held = [];
        return own.WrittenMemory;
    }

    /// <param name="moreFollows">The log goes on behind these bytes already.</param>
    public ReadOnlyMemory<byte> Take(ReadOnlySpan<byte> bytes, bool moreFollows)
    {
        ReadOnlySpan<byte> rest = (byte[])[.. _held, .. bytes];
        var own = new ArrayBufferWriter<byte>();
        while (rest.IndexOf(Begin) is >= 0 and var at && rest[at..].IndexOf((byte)'\n') is > 0 and var length)
        {
            var line = Encoding.UTF8.GetString(rest.Slice(at + Begin.Length, length - Begin.Length));
            if (!line.TrimEnd(' ').EndsWith(']'))
            {
                Pass(rest[..(at + Begin.Length)], own);
                rest = rest[(at + Begin.Length)..];
                continue;
            }

            // A note on a gap in the log always brings its own line break, and others mark that by a space.
            var isGap = line.Contains(LogMarks.Gap, StringComparison.Ordinal);
            var hasOwnBreak = (isGap || line.EndsWith(' ')) && at > 0 && rest[at - 1] == '\n';
            Pass(rest[..(hasOwnBreak ? at - 1 : at)], own);
            if (line.StartsWith(LogMarks.BuildBegins, StringComparison.Ordinal)) _isBuilding = _hasBuilt = true;
            if (line.StartsWith(LogMarks.BuildEnds, StringComparison.Ordinal)) _isBuilding = false;
            if (line.StartsWith(LogMarks.InputsFetched, StringComparison.Ordinal)) _hasBuilt = true;
            rest = rest[(at + length + 1)..];
            HasGap |= isGap;
            if (isGap) print.Warn(prefix + line.TrimEnd(' ')[..^1]);
            else print.Note($"note: {prefix}{line.TrimEnd(' ')[..^1]}");
        }

        var held = moreFollows ? Math.Min(rest.Length, LongestNote) : OpenNoteIn(rest);
        Pass(rest[..^held], own);
        _held = rest[^held..].ToArray();
        return own.WrittenMemory;
    }

    /// <summary>The number of bytes at the end that may be the start of a note.</summary>
    private static int OpenNoteIn(ReadOnlySpan<byte> bytes)
    {
        var line = bytes[Math.Max(bytes.LastIndexOf((byte)'\n') + 1, bytes.Length - LongestNote)..];
        if (line.IndexOf(Begin) is >= 0 and var at) return line.Length - at;
        return line.LastIndexOf(Begin[0]) is >= 0 and var last && Begin.StartsWith(line[last..])
            ? line.Length - last
            : 0;
    }

    /// <summary>What the build of an environment prints is not the program's.</summary>
    private void Pass(ReadOnlySpan<byte> bytes, ArrayBufferWriter<byte> own)
    {
        if (!_isBuilding)
        {
            own.Write(bytes);
            return;
        }

        foreach (var line in Encoding.UTF8.GetString(bytes).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            print.Note(prefix + line);
        }
    }
}
