using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>Asks the region for an artifact, and fetches it straight from the bucket if it lies in one.</summary>
internal sealed class BucketReader(UploadClient region, string sha256, RegionId from)
{
    /// <summary>An output may move to its final name, and a wrong copy may have a good one behind it.</summary>
    private const int Tries = 4;

    /// <summary>Returns the content if it comes through the silo; null if the file is there, or nowhere.</summary>
    public async Task<Stream?> Fetch(string path, CancellationToken cancel)
    {
        for (var (left, isDoubted) = (Tries - 1, false); ; left--)
        {
            var (content, place) = await region.Open(sha256, from, isDoubted, cancel);
            if (place is null) return content;
            SignUrl sign = (isRenewal, stop) => isRenewal ? Renew(stop) : Task.FromResult(place.Url);
            var download = new Download($"artifact {sha256}", place.SizeBytes, sign) { Sha256 = sha256 };
            try
            {
                await new RangedDownload().Fetch(download, path, cancel);
                return null;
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

    private async Task<string> Renew(CancellationToken cancel)
    {
        var (content, place) = await region.Open(sha256, from, isDoubted: false, cancel);
        if (content is not null) await content.DisposeAsync();
        return place?.Url ?? throw new FileNotFoundException($"The artifact {sha256} has left its bucket.");
    }
}
