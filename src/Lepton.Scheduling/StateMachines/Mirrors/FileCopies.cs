using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Mirrors;

/// <summary>Has files fetched by the holder, and then by its buddy, beside the batches of rows.</summary>
internal sealed class FileCopies(MirrorBook book)
{
    /// <summary>At least so many hashes are remembered. Any other file is asked for again.</summary>
    private const int Remembered = 50_000;

    /// <summary>Older callers have given up.</summary>
    private const int CallsHeld = 4;

    private const int FailuresBorne = 3;

    private readonly OrderedDictionary<string, Copy> _open = new(StringComparer.Ordinal);
    private readonly Dictionary<Message, Copy> _asked = new(ReferenceEqualityComparer.Instance);
    private readonly List<Copy> _failed = [];
    private HashSet<string> _newer = new(StringComparer.Ordinal), _older = new(StringComparer.Ordinal);
    private RegionId? _target;

    public int Behind => _open.Values.Sum(copy => copy.Files.Length);

    public DateTimeOffset? OldestSince => _open.Count == 0 ? null : _open.GetAt(0).Value.Since;

    /// <summary>From now on files go to this region; null: they are only fetched by the holder.</summary>
    public void Retarget(RegionId? target, Effects effects)
    {
        if (target == _target) return;
        Forget(effects);
        _target = target;
        foreach (var copy in _open.Values) FetchHere(copy, effects);
    }

    public void Close(Effects effects)
    {
        Forget(effects);
        foreach (var copy in _open.Values.ToList()) End(copy, Replies.NotHeld(book.Home, book.Self), effects);
        _target = null;
    }

    /// <summary>Begins to copy the files. The result is null if both regions have them.</summary>
    public Copy? Need(IEnumerable<ArtifactRef> named, Moment now, Effects effects)
    {
        ImmutableArray<ArtifactRef> files =
            [.. named.Where(f => !_newer.Contains(f.Sha256) && !_older.Contains(f.Sha256)).DistinctBy(f => f.Sha256)];
        if (files.IsEmpty) return null;
        var name = string.Concat(files.Select(file => file.Sha256));
        if (_open.TryGetValue(name, out var copy)) return copy;
        _open.Add(name, copy = new Copy(name, files, now.At));
        FetchHere(copy, effects);
        return copy;
    }

    public void Take(KeepFiles ask, CallId call, Moment now, Effects effects)
    {
        if (Need(ask.Files, now, effects) is not { } copy)
        {
            effects.Reply(call, Ack.Done);
            return;
        }

        copy.Calls.Enqueue(call);
        if (copy.Calls.Count > CallsHeld) effects.Reply(copy.Calls.Dequeue(), new Busy(book.Settings.ResendFirst));
    }

    public void TakeAnswer(FetchFiles sent, Reply reply, Effects effects)
    {
        if (!_asked.Remove(sent, out var copy)) return;
        if (reply is not FilesFetched fetched)
        {
            End(copy, reply, effects);
        }
        else if (copy.Here is null)
        {
            var missing = fetched.Missing.ToHashSet(StringComparer.Ordinal);
            (copy.Here, copy.Found) = (fetched, copy.Files.RemoveAll(file => missing.Contains(file.Sha256)));
            if (_target is null || copy.Found.IsEmpty) Finish(copy, effects);
            else FetchThere(copy, effects);
        }
        else if (fetched.Missing.IsEmpty)
        {
            Finish(copy, effects);
        }
        else
        {
            _failed.Add(copy);
            if (++copy.Failures < FailuresBorne) return;
            book.Failure = $"{_target} cannot fetch files: {fetched.Trouble ?? "it does not find them here."}";
        }
    }

    public void Beat(Effects effects)
    {
        foreach (var copy in _failed) FetchHere(copy, effects);
        _failed.Clear();
    }

    private void Finish(Copy copy, Effects effects)
    {
        if (_newer.Count >= Remembered) (_newer, _older) = (new(StringComparer.Ordinal), _newer);
        _newer.UnionWith(copy.Found.Select(file => file.Sha256));
        Reply reply = copy.Here!.Missing.IsEmpty ? Ack.Done
            : copy.Here.Trouble is { } trouble ? new Refused(RefusalCode.RegionUnreachable, trouble)
            : new Refused(RefusalCode.NotFound, $"No region has the file {copy.Here.Missing[0]}.");
        End(copy, reply, effects);
    }

    private void End(Copy copy, Reply reply, Effects effects)
    {
        copy.IsOver = true;
        _open.Remove(copy.Name);
        foreach (var call in copy.Calls) effects.Reply(call, reply);
    }

    private void FetchHere(Copy copy, Effects effects)
    {
        copy.Here = null;
        Ask(book.Host, copy, copy.Files, effects);
    }

    private void FetchThere(Copy copy, Effects effects)
    {
        ImmutableArray<ArtifactRef> here = [.. copy.Found.Select(file => file with { Region = book.Self })];
        Ask(BuddyRoutes.Mirror(_target!.Value, book.Home), copy, here, effects);
    }

    private void Ask(Address host, Copy copy, ImmutableArray<ArtifactRef> files, Effects effects)
    {
        var ask = new FetchFiles(files);
        _asked.Add(ask, copy);
        effects.Send(host, ask, SendMode.UntilAnswered);
    }

    private void Forget(Effects effects)
    {
        effects.Drop(static (_, message) => message is FetchFiles);
        _asked.Clear();
        _failed.Clear();
        _newer.Clear();
        _older.Clear();
    }

    /// <summary>Files that are on their way.</summary>
    internal sealed class Copy(string name, ImmutableArray<ArtifactRef> files, DateTimeOffset since)
    {
        public string Name => name;

        public ImmutableArray<ArtifactRef> Files => files;

        public DateTimeOffset Since => since;

        public Queue<CallId> Calls { get; } = [];

        /// <summary>What the holder's own host has said; null: it still fetches.</summary>
        public FilesFetched? Here { get; set; }

        /// <summary>The files that the holder has.</summary>
        public ImmutableArray<ArtifactRef> Found { get; set; } = [];

        public int Failures { get; set; }

        /// <summary>Both regions have all of them that can be had.</summary>
        public bool IsOver { get; set; }
    }
}
