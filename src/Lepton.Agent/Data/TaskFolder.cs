using System.Runtime.InteropServices;
using System.Text;
using Lepton.Linux;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Data;

/// <summary>Something in a folder of a task.</summary>
/// <param name="Name">Its path below the folder, as <see cref="RawName"/> writes it.</param>
/// <param name="Why">Why it has no content to keep; null: it is a file. Read on as "'NAME' is ...".</param>
/// <param name="IsLoss">Somebody may miss it: a link that leads nowhere or out, a folder that cannot be read.</param>
internal readonly record struct FolderEntry(string Name, string? Why = null, bool IsLoss = false);

/// <summary>
/// A folder that a task writes to, as its files are seen from outside: links are followed to what they name, but never
/// out of the folders that belong to the task, and nothing in it can hold the reader up.
/// </summary>
/// <param name="path">The folder.</param>
/// <param name="within">The folders of the task, into which links may lead.</param>
internal sealed class TaskFolder(string path, IReadOnlyList<string> within)
{
    /// <summary>Names that links to folders may add: such links can name each other over and over.</summary>
    public const int ThroughLinksAtMost = 100_000;

    private readonly byte[] _path = Encoding.UTF8.GetBytes(path);
    private List<string>? _within;
    private int _throughLinks;

    /// <summary>
    /// Everything in the folder, in no order. A folder is told by what is in it, an empty one by itself.
    /// </summary>
    public IReadOnlyList<FolderEntry> Read()
    {
        _throughLinks = 0;
        var entries = new List<FolderEntry>();
        using var top = FileCalls.Hold(_path);

        // A task can replace a folder below its working folder by a link.
        if (top.IsInvalid || (!within.Contains(path) && Problem(top, out _) is not null)) return entries;
        Read(top, _path, "", [Identity(top)], throughLink: false, entries);
        return entries;
    }

    /// <summary>Holds one of its files; <paramref name="state"/> is how it is now.</summary>
    /// <exception cref="IOException">It is no file any more, or does not belong to the task.</exception>
    public SafeFileHandle Hold(string name, out FileState state)
    {
        var held = FileCalls.Hold([.. _path, (byte)'/', .. RawName.ToBytes(name)]);
        var why = held.IsInvalid ? WhyNot() : Problem(held, out _);
        state = held.IsInvalid ? default : FileCalls.StateOf(held) ?? default;
        if (why is null && state.Kind == FileKind.File) return held;
        held.Dispose();
        throw new FileNotFoundException($"it is {why ?? "a folder"}");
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
        byte[] folder,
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

            if (told == FileKind.File) entries.Add(new FolderEntry(name));
            else Look([.. folder, (byte)'/', .. raw], name, told, above, throughLink, entries);
        }
    }

    /// <summary>What is no plain file, or may be none.</summary>
    private void Look(
        byte[] path,
        string name,
        FileKind told,
        List<(ulong, ulong)> above,
        bool throughLink,
        List<FolderEntry> entries)
    {
        using var held = FileCalls.Hold(path);
        if (held.IsInvalid)
        {
            entries.Add(new FolderEntry(name, WhyNot(), IsLoss: true));
        }
        else if (Problem(held, out var isLoss) is { } why)
        {
            entries.Add(new FolderEntry(name, why, isLoss));
        }
        else if (FileCalls.StateOf(held)?.Kind != FileKind.Folder)
        {
            entries.Add(new FolderEntry(name));
        }
        else if (Identity(held) is var self && above.Contains(self))
        {
            entries.Add(new FolderEntry(name, "a link to a folder that holds it"));
        }
        else
        {
            above.Add(self);
            Read(held, path, name + "/", above, throughLink || told != FileKind.Folder, entries);
            above.RemoveAt(above.Count - 1);
        }
    }

    /// <summary>Null: a file or folder of the task.</summary>
    private string? Problem(SafeFileHandle held, out bool isLoss)
    {
        isLoss = false;
        switch (FileCalls.StateOf(held)?.Kind)
        {
            case FileKind.Pipe: return "a named pipe";
            case FileKind.Socket: return "a socket";
            case FileKind.CharacterDevice or FileKind.BlockDevice: return "a device";
            default: break;
        }

        var place = FileCalls.PlaceOf(held);
        _within ??= [.. within.Select(Real)];
        if (_within.Exists(own => place == own || place.StartsWith(own + "/", StringComparison.Ordinal))) return null;
        isLoss = true;
        return $"a link to {place}, out of the folders of the task";
    }

    private static (ulong, ulong) Identity(SafeFileHandle held) =>
        FileCalls.StateOf(held) is { } state ? (state.Device, state.Inode) : default;

    /// <summary>Folders may be reached by links themselves; what is held is told by where it really lies.</summary>
    private static string Real(string folder)
    {
        using var held = FileCalls.Hold(Encoding.UTF8.GetBytes(folder));
        return held.IsInvalid ? folder : FileCalls.PlaceOf(held);
    }

    private static string WhyNot() => Marshal.GetLastPInvokeError() switch
    {
        FileCalls.NotThere => "a link to nothing",
        FileCalls.LinksInCircles => "a link to itself",
        _ => $"not to be read ({LastError()})",
    };

    private static string LastError() => Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
}
