using System.Runtime.InteropServices;
using System.Text;
using Lepton.Linux;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Data;

/// <summary>Something in a folder of a task.</summary>
/// <param name="Name">Its path below the folder, as <see cref="RawName"/> writes it.</param>
/// <param name="Why">Why it has no content to keep; null: it is a file. Read on as "'NAME' is ...".</param>
/// <param name="IsLoss">Somebody may miss it: a link that leads nowhere or out, a folder that cannot be read.</param>
internal readonly record struct FolderEntry(string Name, string? Why = null, bool IsLoss = false)
{
    /// <summary>Null unless it is a plain file, and states were asked for.</summary>
    public FileState? State { get; init; }
}

/// <summary>
/// The files of a task that can be kept, and why the rest cannot. Links count as what they name, as far as
/// <see cref="ConfinedFolder"/> follows them, and nothing can hold the reader up.
/// </summary>
/// <param name="path">The folder.</param>
/// <param name="within">The folders of the task, into which links may lead.</param>
internal sealed class TaskFolder(string path, IReadOnlyList<string> within)
{
    /// <summary>Names that links to folders may add: such links can name each other over and over.</summary>
    public const int ThroughLinksAtMost = 100_000;

    private readonly ConfinedFolder _folder = new(path, within);
    private int _throughLinks;
    private bool _readsStates;

    /// <summary>Other machines write to the folder, so cached states do not count.</summary>
    public bool IsShared { get; init; }

    /// <summary>
    /// Everything in the folder, in no order. A folder is told by what is in it, an empty one by itself.
    /// </summary>
    public IReadOnlyList<FolderEntry> Read(bool withStates = false)
    {
        (_throughLinks, _readsStates) = (0, withStates);
        var entries = new List<FolderEntry>();
        using var top = TryHold("", out _, out var state);
        if (top is not null) Read(top, "", [(state.Device, state.Inode)], throughLink: false, entries);
        return entries;
    }

    /// <summary>Holds one of its files; <paramref name="state"/> is how it is now.</summary>
    /// <exception cref="IOException">It is no file any more, or does not belong to the task.</exception>
    public SafeFileHandle Hold(string name, out FileState state)
    {
        var held = TryHold(name, out var entry, out state);
        if (held is not null && state.Kind == FileKind.File) return held;
        held?.Dispose();
        throw new FileNotFoundException($"it is {entry.Why ?? "a folder"}");
    }

    /// <exception cref="IOException">It is no file, or does not belong to the task.</exception>
    public SafeFileHandle OpenToRead(string name)
    {
        using var held = Hold(name, out _);
        return FileCalls.OpenToRead(FileCalls.PathOf(held));
    }

    /// <summary>How one of its files is now.</summary>
    /// <exception cref="IOException">It is no file, or does not belong to the task.</exception>
    public FileState StateOf(string name)
    {
        using var held = Hold(name, out var state);
        return state;
    }

    /// <param name="held">The folder that was checked: its path may lead elsewhere by now.</param>
    private void Read(
        SafeFileHandle held,
        string prefix,
        List<(ulong, ulong)> above,
        bool throughLink,
        List<FolderEntry> entries)
    {
        if (FileCalls.Names(Encoding.UTF8.GetBytes(FileCalls.PathOf(held))) is not { } names)
        {
            var why = $"a folder that cannot be read ({LastError()})";
            entries.Add(new FolderEntry(prefix.TrimEnd('/'), why, IsLoss: true));
            return;
        }

        if (names.Count == 0 && prefix.Length > 0) entries.Add(new FolderEntry(prefix.TrimEnd('/'), "an empty folder"));
        foreach (var (raw, told) in names)
        {
            var name = prefix + RawName.ToText(raw);
            if (throughLink && ++_throughLinks > ThroughLinksAtMost)
            {
                var why = $"behind links to folders that hold more than {ThroughLinksAtMost} names";
                entries.Add(new FolderEntry(name, why, IsLoss: true));
                return;
            }

            var state = _readsStates && told == FileKind.File ? FileCalls.StateOf(held, raw, IsShared) : null;
            if (told == FileKind.File) entries.Add(new(name) { State = state?.Kind == told ? state : null });
            else Look(name, told, above, throughLink, entries);
        }
    }

    /// <summary>What is no plain file, or may be none.</summary>
    private void Look(
        string name,
        FileKind told,
        List<(ulong, ulong)> above,
        bool throughLink,
        List<FolderEntry> entries)
    {
        using var held = TryHold(name, out var entry, out var state);
        var self = (state.Device, state.Inode);
        if (held is null || state.Kind != FileKind.Folder)
        {
            entries.Add(entry);
        }
        else if (above.Contains(self))
        {
            entries.Add(new FolderEntry(name, "a link to a folder that holds it"));
        }
        else
        {
            above.Add(self);
            Read(held, name + "/", above, throughLink || told != FileKind.Folder, entries);
            above.RemoveAt(above.Count - 1);
        }
    }

    /// <summary>Returns null for anything but a file or folder of the task. The entry then says why.</summary>
    private SafeFileHandle? TryHold(string name, out FolderEntry entry, out FileState state)
    {
        var held = _folder.Hold(name, out var outside);
        state = held is null ? default : FileCalls.StateOf(held, [], IsShared) ?? default;
        entry = (outside?.Kind ?? state.Kind) switch
        {
            FileKind.Pipe => new(name, "a named pipe"),
            FileKind.Socket => new(name, "a socket"),
            FileKind.CharacterDevice or FileKind.BlockDevice => new(name, "a device"),
            _ when outside is { } to => new(name, $"a link to {to.Path}, out of the folders of the task", IsLoss: true),
            _ => held is null ? new(name, WhyNot(), IsLoss: true) : new(name),
        };
        if (entry.Why is null) return held;
        held?.Dispose();
        return null;
    }

    private static string WhyNot() => Marshal.GetLastPInvokeError() switch
    {
        FileCalls.NotThere => "a link to nothing",
        FileCalls.LinksInCircles => "a link to itself",
        _ => $"not to be read ({LastError()})",
    };

    private static string LastError() => Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
}
