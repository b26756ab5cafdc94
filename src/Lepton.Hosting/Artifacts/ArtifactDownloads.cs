using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Brings artifacts from other regions. Callers of one artifact share one download.</summary>
internal sealed class ArtifactDownloads(RegionArtifacts artifacts, RegionDirectory regions, HttpArtifactFetcher fetcher)
    : IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<Task>> _running = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _closing = new();

    /// <inheritdoc cref="IArtifactStore.Fetch"/>
    public async Task<Stream> Fetch(ArtifactRef artifact, CancellationToken cancel)
    {
        if (await artifacts.Open(artifact.Sha256, cancel) is { } present) return present;

        // The download ends with the store, not with the first caller that cancels.
        await _running.GetOrAdd(artifact.Sha256, _ => new Lazy<Task>(() => Download(artifact))).Value.WaitAsync(cancel);
        return await artifacts.Open(artifact.Sha256, cancel) ?? throw new FileNotFoundException(
            $"Artifact '{artifact.Name}' ({artifact.Sha256}) is not in region {artifact.Region} or any other. "
            + "It may have expired. Rerun the task that produces it.");
    }

    /// <remarks>The source is not disposed, because a download may still read its token.</remarks>
    public void Dispose() => _closing.Cancel();

    /// <summary>Asks the named region first, then the others. The file is missing only if all of them say so.</summary>
    private async Task Download(ArtifactRef artifact)
    {
        try
        {
            StoreUnavailableException? firstFailure = null;
            var fleet = regions.Regions.Select(member => member.Region).Prepend(artifact.Region).Distinct();
            foreach (var region in fleet.Where(region => region != regions.Self))
            {
                try
                {
                    await DownloadFrom(artifact with { Region = region });
                    return;
                }
                catch (Exception e) when (e is FileNotFoundException or StoreUnavailableException)
                {
                    firstFailure ??= e as StoreUnavailableException;
                }
            }

            if (firstFailure is not null) ExceptionDispatchInfo.Throw(firstFailure);
        }
        finally
        {
            _running.TryRemove(artifact.Sha256, out _);
        }
    }

    private async Task DownloadFrom(ArtifactRef artifact)
    {
        await using var writer = artifacts.BeginPut();
        var source = regions.Of(artifact.Region).Http;
        await artifacts.Commit(writer, await fetcher.Download(artifact, source, regions.Self, writer, _closing.Token));
    }
}
