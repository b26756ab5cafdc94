using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Brings artifacts from other regions. Callers of one artifact share one download.</summary>
internal sealed class ArtifactDownloads(RegionArtifacts artifacts, RegionDirectory regions, HttpArtifactFetcher fetcher)
    : IDisposable
{
    private readonly ConcurrentDictionary<string, Running> _running = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _closing = new();

    /// <inheritdoc cref="IArtifactStore.Fetch"/>
    /// <param name="passesOn">A large artifact is read as it arrives, so the reader must check its hash.</param>
    public async Task<Stream> Fetch(ArtifactRef artifact, bool passesOn, CancellationToken cancel)
    {
        if (await artifacts.Open(artifact.Sha256, cancel) is { } present) return present;

        // The download ends with the store, not with the first caller that cancels.
        var running = _running.GetOrAdd(artifact.Sha256, _ => new(self => Download(artifact, self)));
        var large = running.Large.Task;
        if (passesOn && await Task.WhenAny(running.Done, large).WaitAsync(cancel) == large
            && (await large).Follow(running.Done) is { } arriving)
        {
            return arriving;
        }

        await running.Done.WaitAsync(cancel);
        return await artifacts.Open(artifact.Sha256, cancel) ?? throw new FileNotFoundException(
            $"Artifact '{artifact.Name}' ({artifact.Sha256}) is not in region {artifact.Region} or any other. "
            + "It may have expired. Rerun the task that produces it.");
    }

    /// <inheritdoc cref="HttpArtifactFetcher.Sign"/>
    public async Task<SignedObject?> Sign(string sha256, RegionId from, CancellationToken cancel) =>
        from != regions.Self && regions.Regions.Any(member => member.Region == from)
            ? await fetcher.Sign(sha256, regions.Of(from).Http, regions.Self, cancel)
            : null;

    /// <remarks>The source is not disposed, because a download may still read its token.</remarks>
    public void Dispose() => _closing.Cancel();

    /// <summary>Asks the named region first, then the others. The file is missing only if all of them say so.</summary>
    /// <remarks>A silent region is tried again only after the others, because one of them may have a copy.</remarks>
    private async Task Download(ArtifactRef artifact, Running running)
    {
        try
        {
            // An earlier download may have ended since the caller looked.
            await using var present = await artifacts.Open(artifact.Sha256, _closing.Token);
            if (present is not null) return;
            var fleet = regions.Regions.Select(member => member.Region).Where(region => region != regions.Self);
            List<RegionId> sources = [.. fleet.OrderByDescending(region => region == artifact.Region)];
            StoreUnavailableException? failure = null;
            foreach (var isPatient in sources.Count > 1 ? (bool[])[false, true] : [true])
            {
                failure = null;
                foreach (var region in sources.ToList())
                {
                    try
                    {
                        await DownloadFrom(artifact with { Region = region }, isPatient, running);
                        return;
                    }
                    catch (FileNotFoundException)
                    {
                        sources.Remove(region);
                    }
                    catch (StoreUnavailableException e)
                    {
                        failure ??= e;
                    }
                }
            }

            // A named region that has left the fleet is the likely cause.
            if (artifact.Region != regions.Self) _ = regions.Of(artifact.Region);
            if (failure is not null) ExceptionDispatchInfo.Throw(failure);
        }
        finally
        {
            _running.TryRemove(artifact.Sha256, out _);
        }
    }

    private async Task DownloadFrom(ArtifactRef artifact, bool isPatient, Running running)
    {
        await using var writer = artifacts.BeginPut();
        var source = regions.Of(artifact.Region).Http;
        var (notes, large) = await fetcher.Download(
            artifact, source, regions.Self, writer, artifacts.Incoming is not null, isPatient, _closing.Token);
        if (large is not { } size)
        {
            await artifacts.Commit(writer, notes);
            return;
        }

        var file = artifacts.Incoming!.Open(artifact.Sha256, size);
        running.Large.TrySetResult(file);
        await fetcher.Download(artifact, source, regions.Self, file, _closing.Token);
        var hash = await artifacts.Incoming.Store(file, notes, artifact.Sha256);
        HttpArtifactFetcher.RequireHash(artifact, source, hash, size);
    }

    private sealed class Running
    {
        private readonly Lazy<Task> _done;

        public Running(Func<Running, Task> download) => _done = new(() => download(this));

        public Task Done => _done.Value;

        /// <summary>Completes when the artifact has turned out to be large, and its ranges are asked for.</summary>
        public TaskCompletionSource<IncomingFile> Large { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
