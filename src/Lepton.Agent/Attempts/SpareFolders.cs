using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Lepton.Agent.Keeping;
using Lepton.Linux;

namespace Lepton.Agent.Attempts;

/// <summary>
/// Folders that are ready for the next attempts. To make and remove them on the disk costs more than to start a short task, so those that their task has
/// not touched are used again, and new ones are made when nobody waits for them.
/// </summary>
internal sealed class SpareFolders
{
    /// <summary>More than the attempts that come and go at a time: what does not fit is made and removed for each of them.</summary>
    private const int KeptAtMost = 512;

    /// <summary>
    /// The kernel notes times some milliseconds apart: a folder that is newer could be changed without a trace.
    /// </summary>
    public static readonly TimeSpan TellsChanges = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<Spare> _ready = new();
    private readonly TimeProvider _time;
    private readonly string _folder;
    private readonly UnixFileMode? _mode;
    private int _made;
    private volatile bool _isOff;

    /// <param name="stateFolder">Of the agent. What an earlier agent has left there is removed.</param>
    /// <param name="time">Tells how old a folder is.</param>
    public SpareFolders(string stateFolder, TimeProvider? time = null)
    {
        _time = time ?? TimeProvider.System;
        _folder = In(stateFolder);
        try
        {
            new ConfinedFolder(_folder).Delete();
            Directory.CreateDirectory(_folder);
            // A file system that keeps times in whole seconds does not show what a short task did.
            if (FileCalls.StateOf(_folder) is { } state && state.ChangedAt % 1_000_000_000 != 0) _mode = state.Mode;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Each attempt makes its own.
        }
    }

    public static string In(string stateFolder) => Path.Combine(stateFolder, "spare");

    /// <summary>Lays a folder where the attempt wants it. False: it has to make its own.</summary>
    /// <param name="path">Nothing is there yet.</param>
    /// <param name="seal">As the folder is now; null: it is to be removed afterwards.</param>
    public bool TryTake(string path, out FolderSeal? seal)
    {
        seal = null;
        if (_isOff || !_ready.TryDequeue(out var spare)) return false;
        if (!Native.Rename(spare.Path, path))
        {
            _isOff = true;      // a file system that does not know how: what is ready goes with the next agent
            return false;
        }

        if (_time.GetElapsedTime(spare.MadeAt) > TellsChanges) seal = spare.Seal.With(spare.Seal.Files?.Taken(_time.GetUtcNow()));
        return true;
    }

    /// <summary>Takes back the folder of an attempt that is over. False: its task has used it, and it is to be removed.</summary>
    public bool TakeBack(AttemptFolder folder)
    {
        if (folder.Seal is not { } seal || _ready.Count >= KeptAtMost || !seal.IsWhole(folder.Path)) return false;
        if (FileCalls.StateOf(folder.Path) is not { } state || state.Mode != _mode) return false;
        var files = seal.Files?.AreIn(state) == true ? seal.Files.Names : FilesIn(folder.Path);
        if (files is null) return false;
        var stay = true;
        foreach (var file in files) stay &= StaysBlank(folder.Path, file);
        var path = NextPath();
        if (!Native.Rename(folder.Path, path)) return false;
        var known = stay ? KnownFiles.Of(files, state, _time.GetUtcNow()) : null;
        _ready.Enqueue(new Spare(path, seal.With(known), _time.GetTimestamp() - _time.TimestampFrequency));
        return true;
    }

    /// <summary>Makes one for the next attempt.</summary>
    public void Make()
    {
        if (_isOff || _mode is null || _ready.Count >= KeptAtMost) return;
        var path = NextPath();
        try
        {
            AttemptFolder.Make(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return;     // the next attempt says so
        }

        if (FolderSeal.Of(path) is { } seal) _ready.Enqueue(new Spare(path, seal, _time.GetTimestamp()));
    }

    /// <summary>The files beside the sealed folders; null: there is more than files, or one that .NET cannot remove.</summary>
    private static List<string>? FilesIn(string path)
    {
        if (FileCalls.Names(Encoding.UTF8.GetBytes(path)) is not { } names) return null;
        var files = new List<string>();
        foreach (var (raw, kind) in names)
        {
            var name = RawName.ToText(raw);
            if (kind == FileKind.Folder && AttemptFolder.OfAll.Contains(name)) continue;
            if (kind == FileKind.Pipe && name == LogPipe.Name) continue;
            if (kind != FileKind.File || RawName.HasBytes(name)) return null;
            files.Add(name);
        }

        return files;
    }

    /// <summary>Wipes a file that the next attempt writes anew. False: it was another one, and is removed.</summary>
    private static bool StaysBlank(string path, string name)
    {
        var file = Path.Combine(path, name);
        // The next one writes over it at once, and until then it is known to be of another attempt.
        if (name == AttemptFolder.AssignmentName) return true;
        if (AttemptFolder.OfEach.Contains(name) && NativeProcesses.Wipe(file)) return true;
        if (name == AttemptFolder.LogName && FileCalls.StateOf(file)?.SizeBytes == 0) return true;
        File.Delete(file);
        return false;
    }

    private string NextPath() =>
        Path.Combine(_folder, Interlocked.Increment(ref _made).ToString(CultureInfo.InvariantCulture));

    private sealed record Spare(string Path, FolderSeal Seal, long MadeAt);
}
