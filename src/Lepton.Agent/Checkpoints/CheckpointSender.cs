using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Data;
using Lepton.Agent.Metrics;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Agent.Checkpoints;

/// <summary>Brings sets to the region: each file by its content, so that only what changed travels.</summary>
internal sealed class CheckpointSender(
    Assignment assignment,
    AttemptFolder folder,
    CheckpointFolder own,
    RegionId region,
    IRegionData data,
    RegionCopies copies,
    OutputsSoFar outputsSoFar,
    DataCache cache,
    RunMetrics metrics,
    TimeProvider clock)
{
    private readonly IRegionData _data = data.For(assignment.Run.Tenant);
    private readonly ConcurrentDictionary<string, (FileState State, ArtifactRef Kept)> _sent = [];
    private readonly HashSet<string> _overwritten = new(StringComparer.Ordinal);
    private CheckpointIndex? _index;
    private FolderShape _shape = FolderShape.None;
    private bool _knowsRestored;

    /// <summary>The outputs and metrics that came with the restored checkpoint.</summary>
    public EarlierResults Earlier => field ??= EarlierResults.Read(assignment, folder, region);

    /// <summary>The first member keeps the files of this one.</summary>
    private bool HasNoFiles => own.Members?.Rank > 0;

    private Residency? Residency => assignment.Run.Template.Residency;

    /// <summary>Holds a complete set until it is sent.</summary>
    /// <param name="isFinal">The program has ended, so nothing is overwritten any more.</param>
    /// <param name="copied">Files that need a copy, besides those that have spoiled an upload.</param>
    public SetSnapshot Snapshot(
        CheckpointSet set, DateTimeOffset savedAt, SaveTime? save, TimeSpan? took, bool isFinal,
        IEnumerable<CheckpointPart>? copied = null)
    {
        KnowRestored();
        var overwritten = isFinal ? [] : _overwritten.Concat(copied?.Select(one => one.Name) ?? []).ToHashSet();
        var shape = HasNoFiles || set.Manifest is not null ? FolderShape.None : FolderShape.Of(folder);
        var open = isFinal ? [] : set.Parts.Concat(set.Logs).Where(part => !IsSent(part) && IsOpen(part));
        var wereOpen = open.Select(part => part.Name).ToHashSet();
        return new(set, folder, own, Holds, overwritten)
        {
            Shape = shape,
            WereOpen = wereOpen,
            SavedAt = savedAt,
            Save = save is not null && own.Members is not null ? save with { IsShared = true } : save,
            Took = took,
            Removed = HasNoFiles ? null : own.History?.Removed(),
            Renamed = own.Members is null ? own.History?.Renamed() : null,
            Progress = set.Parts.All(own.IsRestored) && !HasNoFiles
                ? Earlier.Progress
                : ProgressAt(set.WrittenAt ?? savedAt),
        };

        // Other members of a shared folder may still run, and they upload their share from its links.
        bool Holds(CheckpointPart part) => !IsSent(part) && (!isFinal || own.Members is not null);
    }

    /// <summary>Whether the folder may hold more than the last set says, although no file has a new state.</summary>
    public bool MayHaveMissed(CheckpointSet set) => _sent.Values.Any(sent => sent.State == default)
        || (set.Manifest is null && !FolderShape.Of(folder).IsLike(_shape));

    public bool HasOutputs() => assignment.Run.Template is var task
        && (!task.Outputs.IsDefaultOrEmpty || LeftList.OfOutputs(folder, task).Entries.Count > 0);

    /// <summary>Whether the program has overwritten a file of the set before it was uploaded.</summary>
    public bool HasLost(SetSnapshot snapshot) => snapshot.Set.Parts.IntersectBy(snapshot.Overwritten, part => part.Name)
        .Any(part => !IsSent(part));

    /// <summary>Later snapshots copy the files that the program has overwritten during this upload.</summary>
    public void LearnFrom(SetSnapshot failed) => _overwritten.UnionWith(failed.Overwritten);

    /// <exception cref="InvalidDataException">It changed while it was read, or is not what its manifest
    /// says.</exception>
    /// <exception cref="StoreUnavailableException">The region does not take it now.</exception>
    /// <param name="ended">How the program has ended; null while it runs.</param>
    public async Task<KeptCheckpoint> Send(SetSnapshot snapshot, AttemptEndCause? ended, CancellationToken cancel)
    {
        var (set, began) = (snapshot.Set, clock.GetTimestamp());
        var files = new CheckpointFile[set.Parts.Count];
        var changed = _index is null && !assignment.Run.Resumes ? 0
            : set.Parts.Where(p => !IsSent(p)).Sum(p => p.State.SizeBytes);
        var meter = new TransferMeter(TransferKind.CheckpointUpload, clock, copies.Tell);

        // A file with several names is read once.
        var names = Enumerable.Range(0, files.Length).GroupBy(i => (set.Parts[i].State, set.Parts[i].Sha256))
            .ToDictionary(same => same.First(), same => same.ToList());
        await meter.Run(InOrder(snapshot, names.Keys), i => set.Parts[i].State.SizeBytes, async (first, one, c) =>
        {
            var kept = await Send(snapshot, first, one, c);
            foreach (var i in names[first])
            {
                var part = set.Parts[i];
                Remember(snapshot, part, kept);
                files[i] = new CheckpointFile(part.Name, kept.Sha256, kept.SizeBytes, part.State.WrittenAt)
                {
                    IsExecutable = part.State.IsExecutable,
                    IsInherited = own.IsInherited(part),
                    IsLog = false,
                    LinkGroup = names[first].Count > 1 ? first : null,
                };
            }
        }, cancel);

        var hashes = files.Select(file => file.Sha256).ToList();
        files = [.. files, .. await SendLogs(snapshot, cancel)];
        if (set.Parts.Count == 0) hashes.AddRange(files.Select(file => file.Sha256));
        if (set.Manifest is { } manifest)
        {
            var kept = await SendText(CheckpointSet.ManifestName, manifest, cancel);
            files = [.. files, new CheckpointFile(CheckpointSet.ManifestName, kept.Sha256, kept.SizeBytes)];
            hashes.Add(kept.Sha256);
        }

        var isAlone = assignment.Run.Gang is null;
        var index = new CheckpointIndex(set.Step, files)
        {
            Links = snapshot.Links,
            Paths = folder.View.ForIndex(folder),
            EmptyFolders = snapshot.Shape.Empty.Count == 0 ? null : snapshot.Shape.Empty,
            Deleted = snapshot.Shape.Deleted.Count == 0 ? null : snapshot.Shape.Deleted,
            Removed = snapshot.Removed,
            Renamed = snapshot.Renamed,
            Save = !isAlone && set.Manifest is null && snapshot.Save is { } save ? save with { Previous = null } : null,

            // A set that is sent again keeps its progress, and so its reference.
            Progress = !HasNoFiles && _index?.Files.SequenceEqual(files) == true ? _index.Progress : snapshot.Progress,
        };
        var content = Encoding.UTF8.GetBytes(string.Concat(hashes.Distinct().Order(StringComparer.Ordinal)));
        var name = await SendIndex(index, hasOutputs: !(isAlone && ended == AttemptEndCause.Completed), cancel);
        _shape = snapshot.Shape;
        var bytes = files.Sum(file => file.SizeBytes);
        return new KeptCheckpoint(name, snapshot.SavedAt, set.Step, files.Length, bytes)
        {
            Profile = new(bytes)
            {
                ChangedBytes = changed,
                Save = snapshot.Took,
                Upload = clock.GetElapsedTime(began),
                Restore = own.RestoreTime,
            },
            Content = Convert.ToHexStringLower(SHA256.HashData(content), 0, 8),
        };
    }

    /// <summary>Leaves the files that were sent or restored, and are unchanged, in the node's cache.</summary>
    public void KeepOnNode()
    {
        if (own.Members is not null) return;
        KnowRestored();
        var local = new LocalCheckpoint(cache, assignment.Run.Tenant, new(folder.Checkpoint, folder.OfTask));
        if (assignment.Run.Template.CheckpointFolder is not null) folder.RemoveRestored();
        foreach (var (name, (state, kept)) in _sent) local.Keep(name, state, kept.Sha256);
    }

    /// <summary>Gives other members their share of a shared folder. This member's own files come first.</summary>
    private List<int> InOrder(SetSnapshot snapshot, IReadOnlyCollection<int> indexes)
    {
        if (own.Members is not { Rank: 0 } members) return [.. indexes];
        var changed = from i in indexes
                      let part = snapshot.Set.Parts[i]
                      where !IsSent(part)
                      select (snapshot.LinkOf(i), part.State.SizeBytes);
        SharedUploads.Divide(members, changed);
        return [.. indexes.OrderBy(i => members.Own.Uploads.ContainsKey(snapshot.LinkOf(i) ?? ""))];
    }

    private bool IsSent(CheckpointPart part) => _sent.GetValueOrDefault(part.Name).State == part.State;

    /// <summary>A write to a mapped file need not change its time, so a file that was open is read again.</summary>
    private void Remember(SetSnapshot snapshot, CheckpointPart part, ArtifactRef kept) =>
        _sent[part.Name] = (snapshot.WereOpen.Contains(part.Name) ? default : part.State, kept);

    private bool IsOpen(CheckpointPart part)
    {
        try
        {
            return own.IsOpen(part);
        }
        catch (FileNotFoundException)
        {
            return false;       // The program has rotated its log.
        }
    }

    /// <summary>A restored file need not be hashed again.</summary>
    private void KnowRestored()
    {
        foreach (var (name, state, sha256) in _knowsRestored ? [] : own.Hashed)
        {
            _sent[name] = (state, new(name, region, sha256!, state.SizeBytes));
        }

        _knowsRestored = true;
    }

    private async Task<string> SendIndex(CheckpointIndex set, bool hasOutputs, CancellationToken cancel)
    {
        var outputs = hasOutputs ? await outputsSoFar.Send(Earlier, cancel) : [];
        var values = metrics.Values;
        var whole = outputs.Count + values.Length == 0 && set.Progress is null
            ? set
            : set with { Outputs = outputs, Metrics = values, Task = assignment.Attempt.Task.Index };
        var index = OutputList.Readable(Encoding.UTF8.GetBytes(AgentJson.Write(whole)));
        var reference = await Patiently(c => _data.PutCheckpoint(index, Residency, c), cancel);
        _index = set;
        return CheckpointIndex.Reference(region, reference.Sha256);
    }

    private StepProgress? ProgressAt(DateTimeOffset at) =>
        metrics.Steps?.Progress is { } now ? now with { Step = KeptRun.StepAt(at, now) ?? 0 } : null;

    /// <summary>A log may grow during its upload, so a copy is sent.</summary>
    private async Task<List<CheckpointFile>> SendLogs(SetSnapshot snapshot, CancellationToken cancel)
    {
        var (files, copy) = (new List<CheckpointFile>(), Path.Combine(folder.Path, "checkpoint-log"));
        foreach (var log in snapshot.Set.Logs)
        {
            try
            {
                if (await Known(log, cancel) is not { } kept)
                {
                    for (var left = 10; !await CopyLog(log, copy, cancel) && left > 0; left--)
                    {
                        await Task.Delay(5, cancel);
                    }

                    Remember(snapshot, log, kept = await Patiently(c => copies.Put(log.Name, copy, c), cancel));
                }

                files.Add(new(log.Name, kept.Sha256, kept.SizeBytes, log.State.WrittenAt) { IsLog = true });
            }
            catch (FileNotFoundException)
            {
                // The program has rotated its log.
            }
            finally
            {
                File.Delete(copy);
            }
        }

        return files;
    }

    /// <summary>Returns false if the program has rewritten the log meanwhile.</summary>
    private async Task<bool> CopyLog(CheckpointPart log, string copy, CancellationToken cancel)
    {
        using var open = new TaskFolder(folder.Checkpoint, folder.OfTask).OpenToRead(log.Name);
        var before = FileCalls.StateOf(open);
        await using var source = new FileStream(open, FileAccess.Read);
        await using var target = File.Create(copy);
        await source.CopyToAsync(target, cancel);
        if (own.MayBeState(log) && !LogFiles.IsOfTracker(log.Name))
        {
            return before == FileCalls.StateOf(open) && (target.Length > 0 || log.State.SizeBytes == 0);
        }

        target.SetLength(Math.Min(target.Length, log.State.SizeBytes));
        return true;
    }

    private async Task<ArtifactRef?> Known(CheckpointPart part, CancellationToken cancel) =>
        _sent.TryGetValue(part.Name, out var before) && before.State == part.State
        && await Patiently(c => _data.Has(before.Kept.Sha256, Residency, c), cancel) ? before.Kept : null;

    private async Task<ArtifactRef> Send(
        SetSnapshot snapshot, int index, TransferMeter.FileMeter meter, CancellationToken cancel)
    {
        var part = snapshot.Set.Parts[index];
        if (await Known(part, cancel) is { } known) return known;
        using var file = snapshot.Open(index);
        snapshot.RequireUnchanged(index);
        var kept = await SharedUploads.HashOf(own.Members, snapshot.LinkOf(index), cancel) is { } sha256
            ? new(part.Name, region, sha256, part.State.SizeBytes)
            : await Patiently(c => copies.Put(part.Name, FileCalls.PathOf(file), c, meter), cancel);
        snapshot.RequireUnchanged(index);
        if (part.Sha256 is { } said && !string.Equals(said, kept.Sha256, StringComparison.OrdinalIgnoreCase))
            throw new InvalidDataException($"'{part.Name}' is not what the manifest says it is");
        return kept;
    }

    /// <summary>What is sent is what was read, though the task may have written another one meanwhile.</summary>
    private async Task<ArtifactRef> SendText(string name, byte[] content, CancellationToken cancel)
    {
        var path = Path.Combine(folder.Path, name);
        await File.WriteAllBytesAsync(path, content, cancel);
        return await Patiently(c => _data.Put(name, path, Residency, c), cancel);
    }

    private Task<T> Patiently<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) =>
        copies.Patiently(call, cancel);
}
