using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Writes the results of a map to a bucket, as large files of JSON lines in the order of the items.</summary>
internal sealed class ResultParts(IArtifactStore artifacts, IWritableStore store, ObjectUri prefix)
{
    /// <summary>A file ends with the range that brings it to this size.</summary>
    private const long PartBytes = 256 << 20;

    public static string NameOf(int part) => FormattableString.Invariant($"results-{part:D5}.jsonl");

    public async Task Write(IAsyncEnumerable<RangeResults> ranges, int items, CancellationToken cancel)
    {
        var (path, parts, next) = (Path.GetTempFileName(), 0, 0);
        await using var part = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, 1 << 16);
        File.Delete(path);
        await foreach (var range in ranges.WithCancellation(cancel))
        {
            if (part.Position >= PartBytes) await Upload();
            await using var content = await MapCalls.Open(range, artifacts.Fetch, cancel);
            await MapCalls.CopyLines(range, content, part, cancel);
            next += range.Count;
        }

        if (next != items) throw new StoreUnavailableException($"The result of item {next} is missing.", false);
        await Upload();

        // The further files of an earlier, longer map would be read as results of this one.
        var end = parts;
        while (await store.Find(prefix.Below(NameOf(end)), cancel) is not null) end++;
        while (end > parts) await store.Delete(prefix.Below(NameOf(--end)), cancel);

        async Task Upload()
        {
            part.Position = 0;
            await store.Upload(prefix.Below(NameOf(parts++)), part, part.Length, cancel);
            part.SetLength(0);
        }
    }
}
