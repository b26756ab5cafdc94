using System.Runtime.CompilerServices;
using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Brings the objects and prefixes of one attempt into the cache, and keeps them there to its end.</summary>
internal sealed class AttemptInputs(
    Assignment assignment,
    AttemptFolder folder,
    NodeId node,
    string stateFolder,
    DataCache cache,
    IRegionData data,
    RangedDownload downloads) : IAttemptHook, IDisposable
{
    private const int OutputsAtOnce = 4;

    private static readonly TimeSpan s_tellEvery = TimeSpan.FromMilliseconds(500);

    private readonly IReadOnlyList<PinnedInput> _inputs =
        PinnedInput.AllOf(assignment.Run).RemoveAll(static input => input.IsStreamed);
    private CacheLease? _lease;
    private long _remoteBytes;
    private bool _hasStaged;

    /// <summary>Hears how far the fetch is, and null when it is over.</summary>
    public Action<FetchProgress?> Progress { get; init; } = static _ => { };

    /// <summary>What came from stores of other regions; null: this agent has staged nothing for the attempt.</summary>
    public long? RemoteBytes => _hasStaged ? Interlocked.Read(ref _remoteBytes) : null;

    private ServiceId? Service =>
        assignment.Run.Template.Replica is { } replica ? new(assignment.Run.Tenant, replica.Service) : null;

    private string HeldFile => Path.Combine(folder.Path, "inputs");

    /// <summary>Whether an earlier agent ended while it fetched, so that the attempt cannot have started.</summary>
    public static bool WereBeingFetched(AttemptFolder folder) => File.Exists(FetchingFile(folder));

    /// <summary>The path under which the task finds an input; null: it has none of that name.</summary>
    public string? PathOf(string name) =>
        _inputs.FirstOrDefault(input => input.Name == name) is { } found ? PathOf(found) : null;

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        foreach (var input in assignment.Run.IsSetupOnly ? [] : _inputs)
        {
            draft.Variables[input.Variable] = PathOf(input);
        }

        return Task.CompletedTask;
    }

    /// <summary>Keeps the entries of an attempt that an earlier agent has started.</summary>
    public void Adopt()
    {
        if (File.Exists(HeldFile)) _lease = cache.Adopt(File.ReadAllLines(HeldFile), Service);
    }

    /// <summary>Fetches what the cache lacks, and lays all out for the task. A set-up attempt only fetches.</summary>
    /// <param name="isReadOnly">The task can write to no file of the agent's user.</param>
    /// <exception cref="PreparationException">An input cannot be had.</exception>
    public async Task Stage(Staging staging, bool isReadOnly, CancellationToken cancel)
    {
        if (_inputs.Count == 0) return;
        _hasStaged = true;
        var keys = _inputs.Select(input => CacheKey.Of(assignment.Run.Tenant, input)).ToList();
        await File.WriteAllLinesAsync(FetchingFile(folder), keys.Select(key => key.Name), cancel);
        var entries = (_lease = Take(keys, isReadOnly)).Entries;
        try
        {
            var fetching = FetchAll(entries, staging, cancel);
            while (!await TaskWait.EndsWithin(fetching, s_tellEvery))
            {
                Progress(ProgressOf(entries));
            }

            await fetching;
        }
        finally
        {
            Progress(null);
        }

        foreach (var (input, entry) in assignment.Run.IsSetupOnly ? [] : _inputs.Zip(entries))
        {
            var draft = folder.NewDraft();
            HandOut.Give(entry.Path, draft, isReadOnly, cancel);
            folder.Confine(folder.Inputs).MoveIn(draft, RawName.Escape(input.Place));
            if (input.Outputs is { IsFile: false, Files: var files })
            {
                OutputLayout.Complete(folder, PathOf(input), files, OutputLinks.Of(files));
            }
        }

        AtomicFile.Commit(FetchingFile(folder), HeldFile, AtomicFile.Options.NoSync);
    }

    public void Release() => Dispose();

    public void Dispose() => _lease?.Dispose();

    private static string FetchingFile(AttemptFolder folder) => Path.Combine(folder.Path, "inputs.fetching");

    private static string Named(PinnedInput input) =>
        input.Name == "" ? $"input {input.Uri}" : $"input '{input.Name}' ({input.Uri})";

    private string PathOf(PinnedInput input) => Staging.Inside(folder.Inputs, input.Place);

    private FetchProgress ProgressOf(IReadOnlyList<CacheEntry> entries) => new(
        _inputs.Zip(entries, (input, entry) => entry.IsWhole ? input.SizeBytes : entry.FilledBytes).Sum(),
        _inputs.Sum(input => input.SizeBytes));

    private CacheLease Take(List<CacheKey> keys, bool isReadOnly)
    {
        try
        {
            return cache.Take(keys, isReadOnly ? 0 : keys.Sum(key => key.Bytes), service: Service);
        }
        catch (NoRoomException full)
        {
            var names = string.Join(", ", _inputs.Select(input => input.Uri));
            throw new PreparationException($"The inputs {names} do not fit on {node}: {full.Message}", full)
            {
                MayWorkLater = full.MayWorkLater,
            };
        }
    }

    private async Task FetchAll(IReadOnlyList<CacheEntry> entries, Staging staging, CancellationToken cancel)
    {
        foreach (var (input, entry) in _inputs.Zip(entries))
        {
            try
            {
                await cache.Fill(entry, Named(input), path => Fetch(input, entry, path, staging, cancel), cancel);
                if (assignment.Run.Template.CopyTarget is { ToStore: true }) await Store(input, entry, staging, cancel);
            }
            catch (Exception failure) when (failure is DownloadRefusedException or InvalidDataException
                or StoreUnavailableException or IOException)
            {
                var why = DiskTrouble.Explained(failure, stateFolder);
                throw new PreparationException($"The {Named(input)} cannot be fetched: {why}", failure)
                {
                    MayWorkLater = failure is StoreUnavailableException,
                };
            }
        }
    }

    private async Task Fetch(
        PinnedInput input, CacheEntry entry, string path, Staging staging, CancellationToken cancel)
    {
        if (input.Outputs is { } outputs)
        {
            await FetchOutputs(outputs, entry, path, staging.Artifacts, cancel);
            return;
        }

        var manifest = CacheFolder.ManifestDraft(entry);
        if (input.Manifest is { } list)
        {
            Directory.CreateDirectory(path);
            await staging.Artifacts.Fetch(list.Sha256, list.Region, manifest, $"list of the {Named(input)}", cancel);
        }

        var ofTeam = data.For(assignment.Run.Tenant);
        var fetch = new ObjectFetch(ofTeam, assignment.Attempt, downloads, entry.Work, entry.Grow)
        {
            FetchedOriginal = input.Region == node.Region ? null : bytes => Interlocked.Add(ref _remoteBytes, bytes),
            Verified = entry.Remember,
            Waits = seconds =>
                folder.AddToLog([$"the Hub limits the rate of requests; {Named(input)} waits {seconds} s"]),
        };
        await cache.Share(entry, FilesOf(input, path, manifest, cancel), fetch.SignAll, cancel);
        await fetch.Fetch(FilesOf(input, path, manifest, cancel), cancel);
    }

    /// <summary>Uploads what the cache store lacks, also of an entry that the node had before.</summary>
    private async Task Store(PinnedInput input, CacheEntry entry, Staging staging, CancellationToken cancel)
    {
        if (input.Outputs is not null || input.Region is null || input.Region == node.Region) return;
        var manifest = Path.Combine(folder.Path, $"{input.ContentKey}.tsv");
        if (input.Manifest is { } list && !File.Exists(manifest))
        {
            await staging.Artifacts.Fetch(list.Sha256, list.Region, manifest, $"list of the {Named(input)}", cancel);
        }

        var upload = new CopyUpload(data.For(assignment.Run.Tenant), assignment.Attempt, downloads.RetryLimit);
        await upload.Complete(FilesOf(input, entry.Path, manifest, cancel), cancel);
    }

    private static Task FetchOutputs(
        PinnedOutputs outputs, CacheEntry entry, string path, ArtifactSource source, CancellationToken cancel)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = OutputsAtOnce, CancellationToken = cancel };
        if (!outputs.IsFile) Directory.CreateDirectory(path);
        return Parallel.ForAsync(0, outputs.Files.Length, options, async (index, stop) =>
        {
            // The cache holds no links. They are made for each task.
            if (outputs.Files[index] is not { IsFile: true } file) return;
            var target = outputs.IsFile ? path : Staging.Inside(path, file.Name);
            if (!File.Exists(target))
            {
                var draft = Path.Combine(entry.Work, FormattableString.Invariant($"output-{index}"));
                await source.Fetch(file.Sha256, file.Region, draft, $"output '{file.Name}' of {outputs.Task}", stop);
                HandOut.Seal(draft);
                Directory.CreateDirectory(Path.GetDirectoryName(target)!);
                AtomicFile.Commit(draft, target, AtomicFile.Options.NoSync);
            }

            entry.Grow(file.SizeBytes);
        });
    }

    private static async IAsyncEnumerable<(string, StoredObject)> FilesOf(
        PinnedInput input, string path, string manifest, [EnumeratorCancellation] CancellationToken cancel)
    {
        if (input.Object is { } single)
        {
            yield return (path, single);
            yield break;
        }

        await using var lines = File.OpenRead(manifest);
        await foreach (var (name, stored) in InputManifest.Read(lines, cancel))
        {
            yield return (Staging.Inside(path, name), stored);
        }
    }
}
