using System.Collections.Immutable;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Holding;

/// <summary>Hashes and uploads the files of a set, and describes them for its task.</summary>
internal sealed class HeldUploads(NodeId node, IRegionData region, HeldOptions options)
{
    private const int AtATime = 4;

    /// <summary>What may pass, or is a fault of one set.</summary>
    public static bool IsFailure(Exception failure) => failure is StoreUnavailableException or IOException
        or InvalidDataException or InvalidOperationException or UnauthorizedAccessException;

    public static async Task Hash(HeldSet set, CancellationToken cancel)
    {
        for (; set.Hashed < set.Files.Count; set.Hashed++)
        {
            if (set.Files[set.Hashed] is not { File.Sha256: "", IsLost: false }) continue;
            await Use(set, set.Hashed, async (file, path) =>
            {
                await using var content = new FileStream(FileCalls.OpenToRead(path), FileAccess.Read, bufferSize: 0);
                return file with { Sha256 = await StreamHash.Sha256(content, cancel), SizeBytes = content.Position };
            });
        }
    }

    /// <summary>Uploads the next files. Returns why the store has no space for them, or null.</summary>
    public async Task<string?> SendBatch(HeldSet set, bool isWithEnd, CancellationToken cancel)
    {
        var (first, count, bytes, large) = (set.Sent, 0, 0L, 0L);
        for (; first + count < set.Files.Count && count < options.Batch.Files; count++)
        {
            var size = set.Files[first + count].File.SizeBytes;
            if (count > 0 && bytes + size > options.Batch.Bytes) break;
            (bytes, large) = (bytes + size, large + (size >= UploadParts.DirectFrom ? size : 0));
        }

        // The tasks of an array often leave the same large file.
        var data = region.For(set.Team);
        var isThere = count == 1 && !isWithEnd && set.Files[first] is { IsLost: false } only
            && await data.Has(only.File.Sha256, set.Residency, cancel);
        if (!isThere)
        {
            var ask = new HeldAsk(node.Name) { Upload = new(bytes, large, isWithEnd) };
            if ((await region.AskHeld(ask, cancel)).Refusal is { } why) return why;
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = AtATime, CancellationToken = cancel };
            var indexes = Enumerable.Range(first, count).Where(i => !set.Files[i].IsLost);
            await Parallel.ForEachAsync(indexes, parallel, (index, stop) => Send(set, index, data, stop));
        }

        set.Sent = first + count;
        return null;
    }

    /// <summary>Whether the store is without one of the set's files.</summary>
    public ValueTask<bool> Lacks(HeldSet set, CancellationToken cancel) => set.Files.Where(file => !file.IsLost)
        .ToAsyncEnumerable().AnyAsync(
            async (file, stop) => !await region.For(set.Team).Has(file.File.Sha256, set.Residency, stop), cancel);

    /// <summary>The working files of the set's attempt, as the record of its task names them.</summary>
    /// <param name="sent">So many of its first files count as stored.</param>
    public async Task<ImmutableArray<ArtifactRef>> Describe(HeldSet set, int sent, CancellationToken cancel)
    {
        var (stored, held) = (set.Files.Take(sent), set.Files.Skip(sent));
        return
        [
            .. await Pack(set, stored.Where(file => !file.IsLost), null, cancel),
            .. await Pack(set, held.Where(file => !file.IsLost), set.Place, cancel),
            .. await Pack(set, set.Files.Where(file => file.IsLost), set.Place with { IsLost = true }, cancel),
        ];
    }

    /// <summary>A power failure may damage a file after its upload. What the store has then counts.</summary>
    private static async ValueTask Send(HeldSet set, int index, IRegionData data, CancellationToken cancel)
    {
        var before = set.Files[index];
        await Use(set, index, async (file, path) =>
            await data.Put(file.Name, path, set.Residency, cancel) is var stored && stored.Sha256 == file.Sha256
                ? file
                : file with { Sha256 = stored.Sha256, SizeBytes = stored.SizeBytes });
        if (set.Files[index] != before && await data.Has(before.File.Sha256, set.Residency, cancel))
        {
            set.Update(index, before);
        }
    }

    private static async Task Use(HeldSet set, int index, Func<ArtifactRef, string, Task<ArtifactRef>> work)
    {
        var file = set.Files[index];
        try
        {
            using var handle = set.Hold(file);
            var after = await work(file.File, FileCalls.PathOf(handle));
            if (!ReferenceEquals(after, file.File)) set.Update(index, file with { File = after });
        }
        catch (FileNotFoundException) when (set.Lacks(file))
        {
            set.Update(index, file with { IsLost = true });
        }
    }

    private async Task<List<ArtifactRef>> Pack(
        HeldSet set, IEnumerable<HeldFile> some, HeldPlace? place, CancellationToken cancel)
    {
        var files = some.Select(file => file.File).OrderBy(file => file.Name, StringComparer.Ordinal).ToList();
        if (files.Count <= options.InRecord) return files.ConvertAll(file => file with { Held = place });
        var record = files[..(options.InRecord - 1)].ConvertAll(file => file with { Held = place });
        var shown = record.Sum(file => file.SizeBytes);
        foreach (var (index, part) in files.Chunk(options.InList).Index())
        {
            var content = OutputList.Write([.. part]);
            var path = set.Keep(content);
            try
            {
                // Under this name, a list stays in the silo's own folder. Lists do not wait for ample space.
                await region.For(set.Team).Put(OutputList.Name, path, set.Residency, cancel);
            }
            catch (Exception away) when (place is not null && (IsFailure(away) || away is OperationCanceledException))
            {
                // The region reads the list from this node, as it does the files.
            }

            var name = index == 0 ? WorkingFileList.Name : $"{index}-{WorkingFileList.Name}";
            record.Add(new(name, node.Region, Path.GetFileNameWithoutExtension(path), content.Length)
            {
                Listed = part.Length,
                ListedBytes = Math.Max(0, part.Sum(file => file.SizeBytes) - (index == 0 ? shown : 0)),
                Held = place,
            });
        }

        return record;
    }
}
