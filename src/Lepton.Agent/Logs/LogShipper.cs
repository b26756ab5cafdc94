using System.Buffers;
using System.Globalization;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Logs;

/// <summary>
/// Brings the log of one attempt to its region. What has arrived is given back to the disk. Of what is too much the
/// middle is left out, and the region's log says how much that is. One caller at a time.
/// </summary>
/// <remarks>
/// <c>Offset in the region's log = position in the file + shift</c>.
/// The shift is 0 unless the file began anew: its task emptied it, or the file
/// system can give back nothing else. It is kept beside the log with the range that is left out, so that the next agent
/// goes on in the right place.
/// </remarks>
internal sealed class LogShipper(AttemptId attempt, string path, IRegionData data, LogBudget budget, LogLimits limits)
{
    /// <summary>Of the file beside a log that says where it goes on.</summary>
    public const string StateExtension = ".shift";

    private const long GiveBackEvery = 4L * 1024 * 1024;

    /// <summary>So many bytes tell a log that goes on from one that was emptied and is as long again.</summary>
    private const int Recognised = 256;

    /// <summary>Not given back: messages about the end of a task quote its last line.</summary>
    private const long LastLines = 64 * 1024;

    private long _position;       // of the file: everything before it has arrived or is left out
    private long _shift;
    private (long From, long To)? _leftOut;     // the range ahead that is not sent
    private long _givenBack;
    private bool _stateIsRead;
    private byte[] _before = [];      // what stood right before the position when it arrived; empty: not known

    /// <summary>Bytes of the file that are still to be sent.</summary>
    public long Waiting => WaitingOf(LengthOf(FileCalls.StateOf(path)));

    /// <summary>The length that the log has in the region once all has arrived.</summary>
    public long Length => LengthOf(FileCalls.StateOf(path)) + _shift;

    private string StateFile => path + StateExtension;

    /// <summary>Goes on where an agent before this one stopped.</summary>
    public async Task Resume(CancellationToken cancel)
    {
        ReadState();
        _position = Math.Max(0, await data.LogLength(attempt, cancel) - _shift);
        if (_leftOut is { } range && _position >= range.To) _leftOut = null;
    }

    /// <summary>Sends what is there, chunk by chunk. Throws when the region does not answer; the next call repeats.</summary>
    public Task Ship(CancellationToken cancel) =>
        HasAllOf(FileCalls.StateOf(path)) ? Task.CompletedTask : Send(long.MaxValue, cancel);

    /// <summary>Sends about so many bytes of what is there.</summary>
    public async Task Send(long bytes, CancellationToken cancel)
    {
        using var file = Open();
        if (file is null) return;
        var buffer = ArrayPool<byte>.Shared.Rent(limits.ChunkBytes);
        try
        {
            while (bytes > 0)
            {
                BeginAnewWhenEmptied(file);
                LeaveOut(file, limits.WaitingBytes, limits.WaitingBytes / 2);
                var gap = _leftOut is { } range && _position >= range.From;
                var start = gap ? _leftOut!.Value.To : _position;
                var until = gap ? long.MaxValue : _leftOut?.From ?? long.MaxValue;
                var most = (int)Math.Min(limits.ChunkBytes, until - start);
                var read = RandomAccess.Read(file, buffer.AsSpan(0, most), start);
                if (read <= 0) return;
                bytes -= read;
                await budget.Take(read, cancel);
                var there = await data.AppendLog(attempt, start + _shift, buffer.AsMemory(0, read), gap, cancel);
                _before = there == start + _shift + read ? buffer[Math.Max(0, read - Recognised)..read] : [];
                if (there > start + _shift) Arrived(there - _shift, gap);
                else GoBack(there);
                GiveBack(file);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>
    /// Sends all that is left and closes the log: for one whose attempt has ended before it arrived.
    /// </summary>
    public async Task Finish(CancellationToken cancel)
    {
        await ShipAll(cancel);
        await data.CompleteLog(attempt, cancel);
    }

    /// <summary>
    /// Sends all that is left; nothing is written to the file any more. Returns the length of the whole log, which the
    /// end of the attempt carries: so the region need not be told that nothing follows.
    /// </summary>
    public async Task<long> ShipAll(CancellationToken cancel)
    {
        var now = FileCalls.StateOf(path);
        if (HasAllOf(now)) return _position + _shift;
        if (WaitingOf(LengthOf(now)) > limits.HurriedBytes)
        {
            // There may be no log to ask about yet.
            await data.AppendLog(attempt, _position + _shift, ReadOnlyMemory<byte>.Empty, false, cancel);
            var keeps = await data.LogKeepsAtMost(attempt, cancel);
            using var file = Open();
            // The region would drop the middle when the end has come: so it need not travel, and the end comes at once.
            if (file is not null && keeps is { } most) LeaveOut(file, most, most);
        }

        await Send(long.MaxValue, cancel);
        return _position + _shift;
    }

    /// <summary>
    /// Removes the file once the region has it whole. Where that fails it is brought again, which changes nothing.
    /// </summary>
    public void Remove()
    {
        try
        {
            File.Delete(path);
            File.Delete(StateFile);
        }
        catch (Exception stays) when (stays is IOException or UnauthorizedAccessException)
        {
        }
    }

    private void ReadState()
    {
        if (_stateIsRead) return;
        _stateIsRead = true;
        var numbers = (WholeFile.Line(StateFile) ?? "").Split(' ').Select(Number).ToArray();
        _shift = numbers[0];
        _leftOut = numbers.Length == 3 ? (numbers[1], numbers[2]) : null;
    }

    private static long Number(string word) =>
        long.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Null when there is nothing to bring.</summary>
    private SafeFileHandle? Open()
    {
        try
        {
            return File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception absent) when (absent is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private void Arrived(long position, bool gap)
    {
        _position = position;
        if (!gap) return;
        _givenBack = Math.Max(_givenBack, _leftOut!.Value.To);
        _leftOut = null;
    }

    /// <summary>The task emptied its log: what is in the file now is new.</summary>
    private void BeginAnewWhenEmptied(SafeFileHandle file)
    {
        if (RandomAccess.GetLength(file) >= Math.Max(_position, _leftOut?.To ?? 0) && HasStill(file)) return;
        _shift += _position;
        (_position, _givenBack, _leftOut, _before) = (0, 0, null, []);
        SaveState();
    }

    private bool HasStill(SafeFileHandle file)
    {
        Span<byte> now = stackalloc byte[Recognised];
        now = now[.._before.Length];
        if (now.IsEmpty) return true;
        return RandomAccess.Read(file, now, _position - now.Length) == now.Length && now.SequenceEqual(_before);
    }

    /// <summary>
    /// Where more than <paramref name="most"/> waits, only the last <paramref name="tail"/> bytes are sent, and before
    /// them the beginning of the log.
    /// </summary>
    private void LeaveOut(SafeFileHandle file, long most, long tail)
    {
        var length = RandomAccess.GetLength(file);
        if (WaitingOf(length) <= most) return;
        var from = _shift == 0 ? Math.Max(_position, Math.Min(limits.HeadBytes, most / 4)) : _position;
        if (_leftOut is { } before) from = Math.Min(from, before.From);
        if (from >= length - tail) return;
        _leftOut = (from, length - tail);
        var isNoted = SaveState();
        Native.PunchHole(file, from, length - tail - from);
        if (!isNoted) SaveState();      // on a full disk, what is left out made room for the note about it
    }

    private long WaitingOf(long length)
    {
        var ahead = _leftOut is { } range ? range.To - Math.Max(range.From, _position) : 0;
        return Math.Max(0, length - _position - ahead);
    }

    /// <summary>
    /// The region has less than it had: what the disk still holds is sent again, the rest is left out.
    /// </summary>
    private void GoBack(long there)
    {
        if (there == _position + _shift)
            throw new StoreUnavailableException($"The region took nothing of the log of {attempt}.", false);
        _position = there - _shift;
        if (_position >= _givenBack) return;
        _leftOut = (_position, Math.Max(_givenBack, _leftOut?.To ?? 0));
        SaveState();
    }

    private bool SaveState()
    {
        try
        {
            var range = _leftOut is { } r ? string.Create(CultureInfo.InvariantCulture, $" {r.From} {r.To}") : "";
            WholeFile.Write(StateFile, string.Create(CultureInfo.InvariantCulture, $"{_shift}{range}\n"));
            return true;
        }
        catch (IOException failure) when (DiskTrouble.IsFull(failure))
        {
            return false;       // only an agent after this one would miss it: this one must not stop sending for it
        }
    }

    /// <summary>Positions stay: only the blocks behind them go. The task goes on appending and sees nothing of it.</summary>
    private void GiveBack(SafeFileHandle file)
    {
        var upTo = _position - LastLines;
        if (upTo - _givenBack < GiveBackEvery) return;
        if (Native.PunchHole(file, 0, upTo)) _givenBack = upTo;
        else if (RandomAccess.GetLength(file) == _position) CutAll(file);
    }

    /// <summary>Where the file system knows no holes: an emptied file, at a moment when everything in it has arrived.</summary>
    private void CutAll(SafeFileHandle file)
    {
        RandomAccess.SetLength(file, 0);
        BeginAnewWhenEmptied(file);
    }

    /// <summary>Is nothing new in the file? To open it would cost ten times as much as this.</summary>
    private bool HasAllOf(FileState? file) => file is { Kind: FileKind.File } now && now.SizeBytes == _position && _leftOut is null;

    private static long LengthOf(FileState? file) => file is { Kind: not FileKind.Folder } now ? now.SizeBytes : 0;
}
