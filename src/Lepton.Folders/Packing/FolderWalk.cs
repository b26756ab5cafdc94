using System.Globalization;
using System.Text;
using Lepton.Folders.Ignoring;
using Lepton.Linux;

namespace Lepton.Folders.Packing;

/// <summary>
/// Finds what of a folder travels, in an order that depends on names only. Links that stay in the folder are kept as
/// links; of those that lead out, what they lead to is taken.
/// </summary>
/// <param name="disk">How files are reached on this system.</param>
/// <param name="root">The folder.</param>
/// <param name="named">Paths in it that travel even if an ignore file leaves them out.</param>
/// <param name="onlyNamed">Nothing else travels.</param>
internal sealed class FolderWalk(IDisk disk, string root, IReadOnlyCollection<string> named, bool onlyNamed = false)
{
    private const int NamesShown = 5;

    private readonly string _place = PlaceOf(disk, root);
    private readonly List<FoundEntry> _found = [];
    private readonly List<string> _notes = [], _ignoredByGit = [], _credentials = [];
    private readonly SortedSet<string> _downloaded = new(StringComparer.Ordinal);
    private readonly List<(string Name, string Target)> _inside = [];
    private readonly Dictionary<string, long> _bytesOf = new(StringComparer.Ordinal);
    private long _bytes;
    private int _downloadedFiles;

    /// <summary>What was left out although no <c>.leptonignore</c> says so, in words.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>The path of a file that is left out, however it is reached.</summary>
    public string? Excluded { private get; init => field = value is null ? null : PlaceOf(disk, value); }

    /// <summary>The downloads below the root, by their paths in it.</summary>
    public IReadOnlyList<Download> Downloads
    {
        private get;
        init => field =
        [
            .. from download in value
               let place = PlaceOf(disk, download.Folder)
               where place != _place && IsInside(place)
               select download with { Folder = Below(place) },
        ];
    } = [];

    /// <summary>Size of all files together.</summary>
    public long Bytes => _bytes;

    /// <exception cref="FolderTooLargeException">It holds more than the limits allow.</exception>
    public IReadOnlyList<FoundEntry> Find()
    {
        var here = new Place(
            Encoding.UTF8.GetBytes(root), [], IgnoreFiles.For(root), [_place], IsNamed: false, IsOut: onlyNamed);
        Folder(here);
        DropLinksThatLeave();
        if (_credentials.Count > 0) _notes.Add(CredentialFiles.Note(_credentials));
        NoteLinksToIgnored();
        NoteIgnoredByGit();
        if (_downloaded.Count > 0)
        {
            _notes.Add($"downloaded results are not uploaded again: {string.Join(", ", _downloaded.Take(NamesShown))}"
                + $"{(_downloaded.Count > NamesShown ? ", ..." : "")}. "
                + "To upload one, name it after a '!' in .leptonignore");
        }

        if (here.Ignoring.LacksGit && File.Exists(Path.Combine(root, GitRepository.Folder, "index")) && !onlyNamed)
        {
            _notes.Add("git does not say which files it tracks, so those that a pattern ignores are not uploaded");
        }

        return _found;
    }

    private void Folder(Place folder)
    {
        if (disk.Names(folder.Path, out var why) is not { } names)
        {
            Leave(folder.Name, $"cannot be read ({why})");
            return;
        }

        names.Sort(static (a, b) => a.AsSpan().SequenceCompareTo(b));
        foreach (var raw in names)
        {
            string[] steps = [.. folder.Steps, RawName.ToText(raw)];
            byte[] path = [.. folder.Path, (byte)'/', .. raw];
            using var held = disk.Hold(path, follow: false);
            if (held?.State is not { } state) continue;       // gone meanwhile
            var name = string.Join('/', steps);
            var isNamed = folder.IsNamed || named.Contains(name);
            var leadsToNamed = !isNamed && named.Any(n => n.StartsWith(name + "/", StringComparison.Ordinal));
            var isOut = folder.IsOut || folder.Ignoring.LeavesOut(steps, state.Kind == FileKind.Folder);
            if (isOut && !isNamed && !leadsToNamed)
            {
                var isMeant = folder.IsOut || folder.Ignoring.HasOwnRule(steps, state.Kind == FileKind.Folder);
                if (isMeant) continue;
                if (state.Kind != FileKind.Folder && CredentialFiles.HasName(name)) _credentials.Add(name);
                else if (!IsOfTools(steps[^1]) && !IsEnvironment(held.Path)) _ignoredByGit.Add(name);
                continue;
            }

            var place = folder with { Path = path, Steps = steps };
            Entry(place with { IsNamed = isNamed && isOut, IsOut = isOut && !isNamed }, state, held);
        }
    }

    private void Entry(Place place, FileState state, IHeldFile held)
    {
        switch (state.Kind)
        {
            case FileKind.File when Excluded is not null && held.Place == Excluded:
                break;
            case FileKind.File when HoldsCredentials(place, state, held)
                && !place.Ignoring.IncludesCredentials(place.Steps):
                _credentials.Add(place.Name);
                break;
            case FileKind.File when DownloadOf(place, state) is { } download:
                _downloaded.Add(download.Folder);
                _downloadedFiles++;
                break;
            case FileKind.File:
                Add(
                    new FoundEntry(place.Name, FileKind.File, state.Mode, state.WrittenAt, place.Path),
                    state.SizeBytes);
                break;
            case FileKind.Folder:
                Add(new FoundEntry(place.Name, FileKind.Folder, state.Mode), 0);
                if (place.IsOut && IsEnvironment(held.Path)) NoteEnvironment(place.Name);
                var (found, skipped) = (_found.Count, _downloadedFiles);
                Folder(place with { Ignoring = place.Ignoring.With(PathFor(place, held), place.Steps) });

                // A folder that holds only a download would make the same project another archive.
                if (_found.Count == found && _downloadedFiles > skipped) _found.RemoveAt(found - 1);
                break;
            case FileKind.Link:
                Link(place, held.Target);
                break;
            default:
                Leave(place.Name, $"is a {KindOf(state.Kind)}");
                break;
        }
    }

    /// <summary>The real place counts too: the folder may be <c>~/.aws</c>, or a link may lead there.</summary>
    private static bool HoldsCredentials(Place file, FileState state, IHeldFile held) =>
        CredentialFiles.HasName(file.Name)
        || CredentialFiles.HasName(held.Place)
        || CredentialFiles.HasContent(state.SizeBytes, held.Open);

    /// <summary>A file travels if it has changed since, or if the command or a <c>.leptonignore</c> names it.</summary>
    private Download? DownloadOf(Place file, FileState state)
    {
        var at = state.WrittenAt / 1_000_000;
        var download = Downloads.FirstOrDefault(
            one => at >= one.From && at <= one.To && file.Name.StartsWith(one.Folder + "/", StringComparison.Ordinal));
        var paths = Enumerable.Range(1, file.Steps.Length).Select(count => file.Steps[..count]);
        return download is null || paths.Any(IsAskedFor) ? null : download;

        bool IsAskedFor(string[] steps) => named.Contains(string.Join('/', steps))
            || file.Ignoring.HasOwnRule(steps, isFolder: steps.Length < file.Steps.Length);
    }

    /// <summary>Git cannot use the descriptors of this process, so it gets the name where that is text.</summary>
    private static string PathFor(Place folder, IHeldFile held) =>
        RawName.HasBytes(folder.Name) ? held.Path : Encoding.UTF8.GetString(folder.Path);

    private static bool IsEnvironment(string folder) =>
        File.Exists(Path.Combine(folder, "pyvenv.cfg")) || Directory.Exists(Path.Combine(folder, "conda-meta"));

    private void NoteEnvironment(string name) => _notes.Add(
        $"the Python environment '{name}' is ignored, so its packages stay here. Install them in the command, use an "
        + "image that has them, or name an environment on the nodes by its absolute path");

    private static bool IsOfTools(string name) =>
        name is ['.', ..] or "__pycache__" or "node_modules" || Path.GetExtension(name) is ".pyc" or ".egg-info";

    private void NoteIgnoredByGit()
    {
        if (_ignoredByGit.Count == 0) return;
        var more = _ignoredByGit.Count > NamesShown ? $" and {_ignoredByGit.Count - NamesShown} more" : "";
        _notes.Add($"ignored by git, and not uploaded: {string.Join(", ", _ignoredByGit.Take(NamesShown))}{more}. "
            + "To upload one, name it after a '!' in .leptonignore");
    }

    private void NoteLinksToIgnored()
    {
        if (_inside.Count == 0) return;
        var names = _found.Select(entry => entry.Name).Append(".").ToHashSet(StringComparer.Ordinal);
        foreach (var (link, target) in _inside.Where(l => names.Contains(l.Name) && !names.Contains(l.Target)))
        {
            _notes.Add($"'{link}' is a link to '{target}', which is ignored. To upload that too, name it or its "
                + "ignored folder after a '!' in .leptonignore");
        }
    }

    private void Link(Place link, string target)
    {
        using var held = disk.Hold(link.Path, follow: true);
        var leadsTo = held?.Place;
        if (Excluded is not null && leadsTo == Excluded) return;
        if (!link.IsOutside && (leadsTo is null ? !target.StartsWith('/') : IsInside(leadsTo)))
        {
            var kept = leadsTo is null || LinkRoom.StaysInside(link.Name, target) ? target : FromInside(link, leadsTo);
            Add(new FoundEntry(link.Name, FileKind.Link, default, Target: kept), 0);
            if (leadsTo is not null && !RawName.HasBytes(target)) _inside.Add((link.Name, Below(leadsTo)));
        }
        else if (leadsTo is null || held?.State is not { } state)
        {
            Leave(link.Name, $"is a link to {target}, which is not there");
        }
        else if (link.Above.Any(above => above == leadsTo || above.StartsWith(leadsTo + "/", StringComparison.Ordinal)))
        {
            Leave(link.Name, $"is a link to {leadsTo}, a folder that holds it");
        }
        else
        {
            Entry(link with { Above = [.. link.Above, leadsTo], IsOutside = true }, state, held);
        }
    }

    private string Below(string place) => ManagedDisk.WithSlashes(Path.GetRelativePath(_place, place));

    private bool IsInside(string place) => place == _place || place.StartsWith(_place + "/", StringComparison.Ordinal);

    /// <summary>
    /// The folder has another place on the node: a way around it, or from the root, would miss it there.
    /// </summary>
    private string FromInside(Place link, string leadsTo) =>
        string.Concat(Enumerable.Repeat("../", link.Steps.Length - 1)) + Below(leadsTo);

    private void Add(FoundEntry entry, long bytes)
    {
        _found.Add(entry);
        _bytes += bytes;
        var top = entry.Name.Split('/')[0];
        _bytesOf[top] = _bytesOf.GetValueOrDefault(top) + bytes;
        if (_bytes <= FolderLimits.Bytes && _found.Count <= FolderLimits.Entries) return;
        var largest = _bytesOf.OrderByDescending(top => top.Value).Take(3)
            .Select(top => $"{top.Key} ({InMiB(top.Value)})");
        throw new FolderTooLargeException(
            $"'{root}' holds more than can be uploaded with a job: {InMiB(FolderLimits.Bytes)} or "
            + $"{FolderLimits.Entries:N0} files. The largest up to there: {string.Join(", ", largest)}.");
    }

    private void Leave(string name, string why) => _notes.Add($"'{name}' {why}, and is not uploaded");

    /// <summary>Through other links, or where an ignore file leaves out what a link goes through.</summary>
    private void DropLinksThatLeave()
    {
        while (true)
        {
            var targets = _found.Where(e => e.Target is not null)
                .ToDictionary(e => e.Name, e => e.Target!, StringComparer.Ordinal);
            var room = new LinkRoom(targets);
            var leaving = targets.Keys.Where(link => !room.StaysInside(link)).ToHashSet(StringComparer.Ordinal);
            if (leaving.Count == 0) return;
            _found.RemoveAll(e => leaving.Contains(e.Name));
            foreach (var link in leaving) Leave(link, $"is a link to {targets[link]}, out of the folder");
        }
    }

    private static string KindOf(FileKind kind) => kind switch
    {
        FileKind.Pipe => "named pipe",
        FileKind.Socket => "socket",
        _ => "device",
    };

    private static string InMiB(long bytes) =>
        string.Create(CultureInfo.InvariantCulture, $"{bytes / 1048576.0:#,0.#} MiB");

    private static string PlaceOf(IDisk disk, string folder)
    {
        using var held = disk.Hold(Encoding.UTF8.GetBytes(folder), follow: true);
        return held?.Place ?? folder;
    }

    /// <param name="Path">Under which it can be read.</param>
    /// <param name="Steps">Its path in the folder that is packed.</param>
    /// <param name="Ignoring">What counts there.</param>
    /// <param name="Above">Real places of the folders it was reached through.</param>
    /// <param name="IsNamed">It is left out, and travels because it was named.</param>
    /// <param name="IsOut">Only what is named in it travels.</param>
    private sealed record Place(
        byte[] Path, string[] Steps, IgnoreFiles Ignoring, IReadOnlyList<string> Above, bool IsNamed, bool IsOut)
    {
        /// <summary>
        /// Reached through a link that leads out of the folder: what it holds is elsewhere on every machine.
        /// </summary>
        public bool IsOutside { get; init; }

        public string Name => string.Join('/', Steps);
    }
}
