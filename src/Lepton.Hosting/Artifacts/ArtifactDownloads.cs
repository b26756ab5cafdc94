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
    /// <remarks>A silent region is tried again only after the others, because one of them may have a copy.</remarks>
    private async Task Download(ArtifactRef artifact)
    {
        try
        {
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
                        await DownloadFrom(artifact with { Region = region }, isPatient);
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

    private async Task DownloadFrom(ArtifactRef artifact, bool isPatient)
    {
        await using var writer = artifacts.BeginPut();
        var source = regions.Of(artifact.Region).Http;
        var notes = await fetcher.Download(artifact, source, regions.Self, writer, _closing.Token, isPatient);
        await artifacts.Commit(writer, notes);
    }
}
