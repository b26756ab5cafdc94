using System.Runtime.InteropServices;
using System.Text;
using Lepton.Linux;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Attempts;

/// <summary>Makes the <see cref="LeftList"/> of a folder, with its hidden files. It is used once.</summary>
/// <param name="top">The folder.</param>
/// <param name="within">The folders of the task. Nothing else is read.</param>
internal sealed class FolderWalk(string top, IReadOnlyList<string> within)
{
    /// <summary>Links to folders can name each other over and over. Beyond so many copies, they stay links.</summary>
    private const int CopiesAtMost = 100_000;

    private readonly ConfinedFolder _top = new(top, within);
    private readonly List<LeftEntry> _entries = [];
    private readonly List<LeftOut> _leftOut = [];
    private readonly Queue<Place> _folders = [], _links = [];
    private readonly HashSet<(ulong, ulong)> _seen = [];
    private int _copies;

    /// <summary>A link into the folders of the task is listed as what it leads to.</summary>
    public bool FollowsLinks { get; init; }

    public bool LeavesOutRemakable { get; init; }

    /// <summary>Names that are neither listed nor mentioned.</summary>
    public Func<string, bool> IsOfLepton { get; init; } = _ => false;

    public LeftList List()
    {
        _folders.Enqueue(new(new("", default), null));
        while (_folders.TryDequeue(out var next) || _links.TryDequeue(out next))
        {
            if (next.Entry.Target is null) Enter(next);
            else Follow(next);
        }

        _entries.Sort((a, b) => string.CompareOrdinal(a.Name, b.Name));
        _leftOut.Sort((a, b) => string.CompareOrdinal(a.Name, b.Name));
        return new(_entries, _leftOut);
    }

    private void Enter(Place place)
    {
        var folder = place.Entry.Name;
        using var held = _top.Hold(folder, out _);
        if ((held is null ? null : FileCalls.Names(Encoding.UTF8.GetBytes(FileCalls.PathOf(held)))) is not { } found)
        {
            NoteUnread(folder.Length == 0 ? "." : folder);
            return;
        }

        var names = found.ConvertAll(one => RawName.ToText(one.Name));
        if (LeavesOutRemakable && folder.Length > 0 && Remakable.IsWhole(folder, names))
        {
            _leftOut.Add(new(folder + "/", Remakable.Why));
            return;
        }

        var state = FileCalls.StateOf(held!) ?? default;
        place = place with { Entry = place.Entry with { State = state } };
        if (!_seen.Add((state.Device, state.Inode))) _copies += names.Count;
        if (names.Count == 0 && folder.Length > 0) _entries.Add(place.Entry);
        var isVenv = LeavesOutRemakable && names.Contains("pyvenv.cfg");
        for (var i = 0; i < names.Count; i++)
        {
            var name = Path.Join(folder, names[i]);
            if (isVenv && Remakable.IsOfVenv(names[i])) _leftOut.Add(new(name, Remakable.Why));
            else if (!IsOfLepton(name)) Add(name, held!, found[i].Name, place);
        }
    }

    private void Add(string name, SafeFileHandle parent, byte[] raw, Place above)
    {
        if (FileCalls.StateOf(parent, raw, isCurrent: false) is not { } state)
        {
            NoteUnread(name);
            return;
        }

        var entry = new LeftEntry(name, state) { Via = above.Entry.Via };
        switch (state.Kind)
        {
            case FileKind.File:
                _entries.Add(entry);
                break;
            case FileKind.Folder:
                _folders.Enqueue(new(entry, above) { IsBehindLink = above.IsBehindLink });
                break;
            case FileKind.Link when _top.LinkTarget(name) is { } text:
                var inside = text.StartsWith('/') ? LeadsTo(name, text) : null;
                var target = inside is null ? text : Path.GetRelativePath($"/{above.Entry.Name}", $"/{inside}");
                if (FollowsLinks) _links.Enqueue(new(entry with { Target = target }, above));
                else _entries.Add(entry with { Target = target });
                break;
            case FileKind.Pipe or FileKind.Socket or FileKind.CharacterDevice or FileKind.BlockDevice:
                _leftOut.Add(new(name, "a pipe, socket or device"));
                break;
        }
    }

    private void Follow(Place place)
    {
        var (link, state) = (place.Entry, _top.StateOf(place.Entry.Name) ?? default);
        var via = place.Above!.IsBehindLink ? link.Via
            : LeadsTo(link.Name, link.Target!) is { } inside ? (link.Name, inside)
            : null;
        var entry = new LeftEntry(link.Name, state) { Via = via };
        var isEndless = place.IsIn(state) || (_copies > CopiesAtMost && _seen.Contains((state.Device, state.Inode)));
        var enters = state.Kind == FileKind.Folder && !isEndless;
        if (enters) _folders.Enqueue(new(entry, place.Above) { IsBehindLink = true });
        else _entries.Add(entry.IsFile ? entry : link);
    }

    /// <summary>The path below the folder that a link names; null if it names a place outside.</summary>
    private string? LeadsTo(string link, string text)
    {
        var path = Path.GetFullPath(MovedLinks.Into(within, text), Path.GetDirectoryName(Path.Join(top, link))!);
        return $"{path}/".StartsWith($"{top}/", StringComparison.Ordinal) ? path[top.Length..].Trim('/') : null;
    }

    /// <summary>What a running program has just removed is no loss.</summary>
    private void NoteUnread(string name)
    {
        var error = Marshal.GetLastPInvokeError();
        if (error == FileCalls.NotThere) return;
        _leftOut.Add(new(name, $"not to be read ({Marshal.GetPInvokeErrorMessage(error)})", IsLoss: true));
    }

    private sealed record Place(LeftEntry Entry, Place? Above)
    {
        public bool IsBehindLink { get; init; }

        public bool IsIn(FileState folder)
        {
            var at = Above;
            while (at is not null && (at.Entry.State.Device, at.Entry.State.Inode) != (folder.Device, folder.Inode))
            {
                at = at.Above;
            }

            return at is not null;
        }
    }
}
