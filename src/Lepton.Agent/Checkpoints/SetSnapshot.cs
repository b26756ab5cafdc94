using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Checkpoints;

/// <summary>A complete set whose files are held open, so that the program may delete or rename them.</summary>
internal sealed class SetSnapshot : IDisposable
{
    private readonly List<(SafeFileHandle Handle, bool IsCopy)> _files = [];
    private readonly Dictionary<int, string> _links = [];

    /// <param name="overwritten">Files that the program overwrites in place, and that need a copy.</param>
    /// <exception cref="InvalidDataException">A file has changed since the set was read.</exception>
    public SetSnapshot(CheckpointSet set, AttemptFolder folder, CheckpointFolder own, IReadOnlySet<string> overwritten)
    {
        (Set, Links) = (set, CheckpointLinks.Of(set, folder, own));
        try
        {
            var files = new TaskFolder(folder.Checkpoint, folder.OfTask);
            foreach (var part in set.Parts) _files.Add((files.Hold(part.Name, out _), false));
            var copied = set.Parts.Where(part => overwritten.Contains(part.Name)).Select(one => one.State).ToHashSet();
            for (var i = 0; i < _files.Count; i++)
            {
                if (copied.Contains(set.Parts[i].State)) Copy(i, folder);
                else if (own.LinkFolder is { } links) Link(i, links);
                RequireUnchanged(i);
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public CheckpointSet Set { get; }

    public List<CheckpointLink> Links { get; }

    public required DateTimeOffset SavedAt { get; init; }

    public required SaveTime? Save { get; init; }

    /// <summary>How long the program took to write it; null if that was not seen.</summary>
    public TimeSpan? Took { get; init; }

    /// <summary>See <see cref="FolderHistory.Renamed"/>.</summary>
    public List<string>? Renamed { get; init; }

    /// <summary>See <see cref="FolderHistory.Removed"/>.</summary>
    public Dictionary<string, long>? Removed { get; init; }

    /// <summary>How far the program had come when it saved.</summary>
    public StepProgress? Progress { get; init; }

    /// <summary>The first change of the folder after this set; null if there was none.</summary>
    public DateTimeOffset? ChangedAt { get; set; }

    /// <summary>Whether the next files were the rest of this save; null while that is not known.</summary>
    public bool? WasContinued { get; set; }

    /// <summary>The names of the files whose content is lost.</summary>
    public IEnumerable<string> Overwritten => Set.Parts.Where((_, i) => HasChanged(i)).Select(part => part.Name);

    public static InvalidDataException Changed(string name) => new($"'{name}' changed while it was read");

    public string PathOf(int index) => FileCalls.PathOf(_files[index].Handle);

    public void RequireUnchanged(int index)
    {
        if (HasChanged(index)) throw Changed(Set.Parts[index].Name);
    }

    /// <summary>The name of a file in <see cref="CheckpointFolder.LinkFolder"/>; null if it has none.</summary>
    public string? LinkOf(int index) => Path.GetFileName(_links.GetValueOrDefault(index));

    public void Dispose()
    {
        _files.ForEach(static file => file.Handle.Dispose());
        foreach (var link in _links.Values) new ConfinedFolder(link).TryDelete();
    }

    private void Link(int index, string folder)
    {
        var path = Path.Combine(folder, $"held-{Guid.NewGuid():N}");
        if (!Native.Link(PathOf(index), path)) return;
        using var original = _files[index].Handle;
        (_files[index], _links[index]) = ((FileCalls.Hold(Encoding.UTF8.GetBytes(path)), false), path);
    }

    private bool HasChanged(int index) =>
        !_files[index].IsCopy && FileCalls.StateOf(_files[index].Handle, [], isCurrent: true) != Set.Parts[index].State;

    /// <summary>The copy has no name, so it goes when it is closed.</summary>
    private void Copy(int index, AttemptFolder folder)
    {
        var path = Path.Combine(folder.Path, "checkpoint-copy");
        if (new DriveInfo(folder.Path).AvailableFreeSpace < 3 * Set.Parts[index].State.SizeBytes) return;
        try
        {
            File.Copy(PathOf(index), path, overwrite: true);
            RequireUnchanged(index);
            using var original = _files[index].Handle;
            _files[index] = (FileCalls.Hold(Encoding.UTF8.GetBytes(path)), true);
        }
        finally
        {
            File.Delete(path);
        }
    }
}
