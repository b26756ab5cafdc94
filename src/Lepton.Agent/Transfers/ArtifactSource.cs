using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Downloads artifacts through the agent's region.</summary>
/// <param name="limit">How long a region may fail to answer.</param>
internal sealed class ArtifactSource(IRegionData data, TimeSpan limit)
{
    /// <summary>An artifact that arrives with a wrong hash this often is damaged at its source.</summary>
    private const int WrongContents = 3;

    public ArtifactSource For(TransferMeter.FileMeter meter) => new(data.For(meter), limit);

    /// <param name="what">Names the file in the message of a failure.</param>
    public async Task Fetch(string sha256, RegionId from, string path, string what, CancellationToken cancel)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var wrong = 0;
        try
        {
            await Patience.Try(
                limit,
                async c =>
                {
                    await data.Fetch(sha256, from, path, c);
                    return true;
                },
                cancel,
                failure => failure is WrongContentException ? ++wrong < WrongContents : IsPassing(failure));
        }
        catch (Exception failure) when (failure is FileNotFoundException or InvalidDataException
            || (IsPassing(failure) && !cancel.IsCancellationRequested))
        {
            var why = $"The {what} could not be fetched from region '{from}': {failure.Message}";
            throw new PreparationException(why, failure) { MayWorkLater = failure is StoreUnavailableException };
        }
    }

    private static bool IsPassing(Exception failure) => Patience.IsPassing(failure) && !DiskTrouble.IsFull(failure);
}
