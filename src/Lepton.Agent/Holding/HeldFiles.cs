using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Holding;

/// <summary>
/// The working files that this node holds. They stay until their task has recorded that the store has them, or until
/// their job is deleted. No age and no size removes them.
/// </summary>
internal sealed class HeldFiles
{
    private const string RootName = "held";

    private readonly Lock _gate = new();
    private readonly Dictionary<string, HeldSet> _sets = new(StringComparer.Ordinal);
    private readonly List<string> _strays = [];
    private readonly string _stateFolder, _disk;
    private (int Attempts, long Bytes) _sum;
    private string? _why;

    /// <summary>Takes over what an earlier agent has held.</summary>
    public HeldFiles(string stateFolder, NodeId node, IRegionData region, HeldOptions options)
    {
        (_stateFolder, Node, Options, Uploads) = (stateFolder, node, options, new(node, region, options));
        Reports = new(node, region, options);
        _disk = WholeFile.Line(DiskFile) ?? Guid.NewGuid().ToString("N");
        TryMakeRoot();
        foreach (var folder in Directory.Exists(Root) ? Directory.GetDirectories(Root) : [])
        {
            var attempt = Path.Combine(AttemptFolder.Root(stateFolder), Path.GetFileName(folder));
            if (folder.EndsWith(HeldSet.Deleted, StringComparison.Ordinal))
            {
                Deletions.TryDelete(new(folder), WhyDeleted.Uploaded);
            }
            else if (HeldSet.Read(folder, stateFolder, node, _disk) is { } set)
            {
                set.IsReleased = !Path.Exists(attempt);
                Replace(null, set);
            }
            else if (!Path.Exists(attempt))
            {
                _strays.Add(folder);
            }
        }
    }

    public NodeId Node { get; }

    public HeldOptions Options { get; }

    public HeldUploads Uploads { get; }

    public LateReports Reports { get; }

    /// <summary>Is told each change of <see cref="Totals"/>, in order. It must not block.</summary>
    public Action<HeldTotals>? Changed { get; set; }

    /// <summary>Is called when a set may move, or be reported.</summary>
    public Action? HasWork { get; set; }

    public HeldTotals Totals
    {
        get
        {
            lock (_gate)
            {
                var why = _why ?? (_sum.Attempts == 0 && _strays is [var stray, ..]
                    ? $"{stray} has lost its manifest; save its files by hand, remove it, and restart the agent"
                    : null);
                return new(_disk, _sum.Attempts + _strays.Count, _sum.Bytes, why);
            }
        }
    }

    public IReadOnlyList<HeldSet> Sets
    {
        get
        {
            lock (_gate) return [.. _sets.Values.Where(set => !set.IsOpen)];
        }
    }

    private string Root => Path.Combine(_stateFolder, RootName);

    private string DiskFile => Path.Combine(Root, "disk");

    public static string FolderOf(string stateFolder, AttemptFolder attempt) =>
        Path.Combine(stateFolder, RootName, Path.GetFileName(attempt.Path));

    /// <summary>Begins to hold files of an attempt whose program has ended. <see cref="Record"/> must follow.</summary>
    /// <param name="keepsFolder">The attempt's folder has more, which cannot be read.</param>
    public HeldSet Hold(Assignment assignment, AttemptFolder attempt, IReadOnlyList<HeldFile> files, bool keepsFolder)
    {
        TryMakeRoot();
        var folder = FolderOf(_stateFolder, attempt);
        HeldFile[] moving = [.. files.Where(file => !file.IsWithheld).OrderBy(file => file.File.SizeBytes)];
        var manifest = new HeldManifest(assignment.Attempt, assignment.Run.Tenant, moving)
        {
            Residency = assignment.Run.Template.Residency,
            IsInPlace = keepsFolder || !HeldSet.TryLink(folder, attempt, files),
            Withholds = keepsFolder || moving.Length < files.Count,
        };
        var set = new HeldSet(folder, manifest, attempt, new(Node, _disk, assignment.Attempt)) { IsOpen = true };
        lock (_gate) Replace(_sets.GetValueOrDefault(Path.GetFileName(folder)), set);
        return set;
    }

    /// <summary>The working files for the attempt's end. A few small ones are uploaded with it.</summary>
    /// <param name="cancel">Somebody waits for the end, so hashes and uploads come later.</param>
    public async Task<ImmutableArray<ArtifactRef>> Record(HeldSet set, CancellationToken cancel)
    {
        using var moment = new CancellationTokenSource(Timeout.InfiniteTimeSpan, Options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, moment.Token);
        var (record, sent) = (default(ImmutableArray<ArtifactRef>), 0);
        await Try(() => HeldUploads.Hash(set, cancel));
        moment.CancelAfter(Options.WithEnd.Within);
        if (set.Hashed == set.Files.Count && set.Hashed <= Options.WithEnd.Files && set.Bytes <= Options.WithEnd.Bytes)
        {
            await Try(async () =>
            {
                while (set.Sent < set.Files.Count && await Uploads.SendBatch(set, true, either.Token) is null)
                {
                    either.Token.ThrowIfCancellationRequested();
                }

                (record, sent) = (await Uploads.Describe(set, set.Sent, either.Token), set.Sent);
            });
        }

        if (record.IsDefault) await Try(async () => record = await Uploads.Describe(set, 0, either.Token));

        // A full disk has no space for a list, and the record must not hide that there are more files.
        if (record.IsDefault)
        {
            record = [new(WorkingFileList.Name, Node.Region, "", 0) { Listed = set.Files.Count, Held = set.Place }];
        }

        set.TrySave(syncs: sent < set.Files.Count);
        set.IsOpen = false;
        if (set.Sent < set.Files.Count) HasWork?.Invoke();
        return record;

        static async Task Try(Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (Exception later) when (HeldUploads.IsFailure(later) || later is OperationCanceledException)
            {
                // The mover repeats it.
            }
        }
    }

    /// <summary>The region has taken the end of an attempt. Returns whether its folder must stay.</summary>
    public bool Release(AttemptFolder attempt)
    {
        if (Find(Path.GetFileName(attempt.Path)) is not { } set) return false;
        set.IsReleased = true;
        HasWork?.Invoke();
        return set.IsInPlace;
    }

    /// <param name="name">That of the attempt's folder.</param>
    public HeldSet? Find(string name)
    {
        lock (_gate) return _sets.GetValueOrDefault(name);
    }

    /// <summary>Its task has recorded that the store has all its files.</summary>
    public void DeleteSent(HeldSet set)
    {
        if (!set.Withholds) set.Delete(WhyDeleted.Uploaded, _stateFolder);
        var rest = set.Withholds ? set.WithoutSent() : null;
        lock (_gate) Replace(set, rest);
    }

    public void DeleteAsOrdered(HeldSet set, string words)
    {
        set.Delete(WhyDeleted.Ordered, _stateFolder, words);
        lock (_gate) Replace(set, null);
    }

    /// <summary>Tells the node why its files do not move, if none of them does.</summary>
    public void NoteTrouble()
    {
        lock (_gate)
        {
            var whys = _sets.Values.Where(set => set.Files.Count > 0).Select(set => set.WhyUnsent ?? set.WhyUntold);
            var why = whys.Contains(null) ? null : whys.FirstOrDefault();
            if (why == _why) return;
            _why = why;
            Changed?.Invoke(Totals);
        }
    }

    /// <summary>Withheld files do not count, because a machine would wait for them for ever.</summary>
    private void Replace(HeldSet? old, HeldSet? set)
    {
        if (old is not null)
        {
            if (_sets.GetValueOrDefault(Path.GetFileName(old.Folder)) != old) return;
            _sets.Remove(Path.GetFileName(old.Folder));
            _sum = (_sum.Attempts - Math.Sign(old.Files.Count), _sum.Bytes - old.Bytes);
        }

        if (set is not null)
        {
            _sets[Path.GetFileName(set.Folder)] = set;
            _sum = (_sum.Attempts + Math.Sign(set.Files.Count), _sum.Bytes + set.Bytes);
        }

        if (_sum.Attempts == 0 || set is { Files.Count: > 0 }) _why = null;
        Changed?.Invoke(Totals);
    }

    /// <summary>The users of teams must not read the files.</summary>
    private void TryMakeRoot()
    {
        try
        {
            lock (_gate)
            {
                if (File.Exists(DiskFile)) return;
                FileRights.MakePrivate(Directory.CreateDirectory(Root).FullName);
                AtomicFile.Write(DiskFile, _disk + "\n");
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next attempt with files tries again, and each report names the disk anew.
        }
    }
}
