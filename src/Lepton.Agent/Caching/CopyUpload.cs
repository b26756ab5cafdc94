using Lepton.Agent.Data;
using Lepton.Model;

namespace Lepton.Agent.Caching;

/// <summary>Makes sure that the region's cache store has all objects of an input that this node has fetched.</summary>
internal sealed class CopyUpload(IRegionData data, AttemptId attempt, TimeSpan retryLimit)
{
    private const int AtOnce = 8, MostFailures = 3;

    private static readonly TimeSpan s_askAgain = TimeSpan.FromSeconds(1);

    /// <exception cref="InvalidDataException">The store does not take an object.</exception>
    public async Task Complete(IAsyncEnumerable<(string Path, StoredObject Object)> files, CancellationToken cancel)
    {
        var all = files.Where(file => file.Object.SizeBytes > 0).Chunk(SignedInput.BatchAtMost);
        await foreach (var batch in all.WithCancellation(cancel)) await Complete(batch, cancel);
    }

    private async Task Complete((string Path, StoredObject Object)[] open, CancellationToken cancel)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancel };
        for (var rounds = 0; open.Length > 0;)
        {
            var objects = Array.ConvertAll(open, file => file.Object);
            var signed = await Patience.Try(retryLimit, stop => data.SignInputs(attempt, objects, stop), cancel);
            var lacking = open.Zip(signed).Where(one => !one.Second.IsCopy).ToList();
            open = [.. lacking.Select(one => one.First)];

            // An object without a URL is being uploaded by another node.
            if (lacking.Exists(one => one.Second.Url is not null) && ++rounds > MostFailures)
            {
                throw new InvalidDataException($"the cache store does not take {open[0].Object.Uri}.");
            }

            var own = lacking.Where(one => one.Second.MakesCopy).Select(one => one.First).ToList();
            await Parallel.ForEachAsync(
                own, options, async (file, stop) => await data.CopyInput(attempt, file.Object, file.Path, stop));
            if (own.Count < open.Length) await Task.Delay(s_askAgain, cancel);
        }
    }
}
