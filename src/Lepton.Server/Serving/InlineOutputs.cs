using System.Collections.Concurrent;
using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Reads small outputs for an answer, and leaves out those that it cannot get quickly.</summary>
/// <param name="open">Opens an artifact in any region; null: this server serves no outputs.</param>
internal sealed class InlineOutputs(Func<ArtifactRef, CancellationToken, Task<Stream>>? open, TimeProvider time)
{
    private const int LargestBytes = 16 * 1024, MostFiles = 1_000, ReadsAtOnce = 16;

    /// <summary>With the longest wait, this stays below the timeout of a client.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(8);

    /// <summary>Returns their bytes in Base64, by SHA-256.</summary>
    public async Task<ImmutableSortedDictionary<string, string>> Read(
        IEnumerable<ArtifactRef> outputs, CancellationToken cancel)
    {
        var small = outputs.Where(output => output.SizeBytes <= LargestBytes).DistinctBy(output => output.Sha256);
        var found = new ConcurrentDictionary<string, string>();
        using var limit = new CancellationTokenSource(s_patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        var options = new ParallelOptions { MaxDegreeOfParallelism = ReadsAtOnce, CancellationToken = cancel };
        await Parallel.ForEachAsync(small.Take(MostFiles), options, async (output, _) =>
        {
            if (await Bytes(output, either.Token) is { } bytes) found[output.Sha256] = Convert.ToBase64String(bytes);
        });
        return found.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    /// <summary>The download of an output that is missing here tells the caller why.</summary>
    private async Task<byte[]?> Bytes(ArtifactRef output, CancellationToken cancel)
    {
        if (open is null || cancel.IsCancellationRequested) return null;
        try
        {
            await using var content = await open(output, cancel);
            var bytes = new byte[output.SizeBytes];
            await content.ReadExactlyAsync(bytes, cancel);
            return bytes;
        }
        catch (Exception e) when (
            e is OperationCanceledException or IOException or HttpRequestException or StoreUnavailableException)
        {
            return null;
        }
    }
}
