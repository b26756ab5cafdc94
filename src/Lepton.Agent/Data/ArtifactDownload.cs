using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>Asks the region for an artifact, and downloads a large one in ranges, from a bucket or the silo.</summary>
/// <param name="meter">Set for a file of a checkpoint.</param>
internal sealed class ArtifactDownload(
    UploadClient region, HttpClient silo, Uri address, string sha256, RegionId from, TransferMeter.FileMeter? meter)
{
    /// <summary>An output may move to its final name, and a wrong copy may have a good one behind it.</summary>
    private const int Tries = 4;

    private static readonly RangedDownload s_ownBucket = new() { RangesAtOnce = 8 };

    /// <summary>The node may have no route to that bucket, and the silos can carry the file instead.</summary>
    private static readonly RangedDownload s_otherBucket = new()
    {
        RangeBytes = RangeRoutes.RangeBytes, RangesAtOnce = 32, RetryLimit = TimeSpan.FromSeconds(10),
    };

    private bool _takesAnyBucket = meter is not null;

    /// <summary>Returns the content of a small artifact; null if the file is there, or nowhere.</summary>
    public async Task<Stream?> Fetch(string path, CancellationToken cancel)
    {
        for (var (left, isDoubted) = (Tries - 1, false); ; left--)
        {
            var (content, place, size, isRemote) = await region.Open(sha256, from, isDoubted, _takesAnyBucket, cancel);
            meter?.IsRemote = isRemote;
            if (size is not null) await FromSilo(size.Value, path, cancel);
            if (place is null) return content;
            SignUrl sign = (isRenewal, stop) => isRenewal ? Renew(stop) : Task.FromResult(place.Url);
            try
            {
                await (isRemote ? s_otherBucket : s_ownBucket).Fetch(Of(place.SizeBytes, sign), path, cancel);
                return null;
            }
            catch (Exception failure) when (isRemote && _takesAnyBucket && failure is WrongContentException
                or FileNotFoundException or DownloadRefusedException or StoreUnavailableException)
            {
                _takesAnyBucket = false;
            }
            catch (Exception failure) when (left > 0 && failure is WrongContentException or FileNotFoundException)
            {
                isDoubted = failure is WrongContentException;
            }
            catch (DownloadRefusedException refused)
            {
                throw new InvalidDataException(refused.Message, refused);
            }
        }
    }

    private async Task FromSilo(long size, string path, CancellationToken cancel)
    {
        using var http = new HttpMessageInvoker(new Streaming(silo));
        var url = Task.FromResult(new Uri(address, UploadClient.PathOf(sha256, from)).AbsoluteUri);
        try
        {
            var ranges = new RangedDownload(http) { RangeBytes = RangeRoutes.RangeBytes, RangesAtOnce = 32 };
            await ranges.Fetch(Of(size, (_, _) => url), path, cancel);
        }
        catch (DownloadRefusedException refused)
        {
            // The first request of the next try gets the silo's reason.
            throw new StoreUnavailableException(refused.Message, unknown: false, refused);
        }
    }

    private Download Of(long size, SignUrl sign)
    {
        var hasBegun = false;
        return new($"artifact {sha256}", size, sign) { Sha256 = sha256, Progress = Count };

        // A download first reports what an earlier one has left.
        void Count(long bytes)
        {
            if (hasBegun) meter?.Moved(bytes);
            else meter?.ResumeAt(bytes);
            hasBegun = true;
        }
    }

    private async Task<string> Renew(CancellationToken cancel)
    {
        var (content, place, _, _) = await region.Open(sha256, from, isDoubted: false, _takesAnyBucket, cancel);
        if (content is not null) await content.DisposeAsync();
        return place?.Url ?? throw new FileNotFoundException($"The artifact {sha256} has left its bucket.");
    }

    /// <summary>A client would otherwise read each answer into memory.</summary>
    private sealed class Streaming(HttpClient client) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
    }
}
