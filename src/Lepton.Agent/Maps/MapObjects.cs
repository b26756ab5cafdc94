using System.Text.Json;
using Lepton.Agent.Caching;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Fetches the objects of a map just before its worker gets them, and removes them afterwards.</summary>
/// <param name="folder">The task can read it, and cannot write to it.</param>
internal sealed class MapObjects(
    Assignment assignment, IRegionData data, RangedDownload downloads, IMapItems items, string folder)
{
    /// <summary>Fetches side by side. Returns for each item its JSON, or why it cannot be had.</summary>
    /// <exception cref="StoreUnavailableException">The store or the region does not answer.</exception>
    public async Task<Dictionary<int, (byte[]? Json, string? Error)>> Fetch(List<int> wanted, CancellationToken cancel)
    {
        var listed = wanted.ToDictionary(
            index => index, index => JsonSerializer.Deserialize<ListedObject>(items.Read(index), AgentJson.Options)!);
        var together = await Try(listed, cancel);
        var found = new Dictionary<int, (byte[]?, string?)>();
        foreach (var one in listed)
        {
            var (key, stored) = one.Value;
            var item = new { key, uri = stored.Uri, size = stored.SizeBytes, path = PathOf(one) };
            found[one.Key] = together is not null && await Try([one], cancel) is { } why
                ? (null, $"{stored.Uri} cannot be fetched: {why}")
                : (JsonSerializer.SerializeToUtf8Bytes(item), null);
        }

        return found;
    }

    public void Remove(int first, int count)
    {
        foreach (var path in Enumerable.Range(first, count).Select(FolderOf).Where(Directory.Exists))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private async Task<string?> Try(IReadOnlyCollection<KeyValuePair<int, ListedObject>> some, CancellationToken cancel)
    {
        foreach (var (index, _) in some) MapPipes.MakeReadable(FolderOf(index));
        var ofTeam = data.For(assignment.Run.Tenant);
        try
        {
            var fetch = new ObjectFetch(ofTeam, assignment.Attempt, downloads, folder, static _ => { });
            await fetch.Fetch(some.Select(one => (PathOf(one), one.Value.Stored)).ToAsyncEnumerable(), cancel);
            return null;
        }
        catch (Exception refused) when (refused is DownloadRefusedException or InvalidDataException
            or FileNotFoundException)
        {
            return refused.Message;
        }
    }

    private string FolderOf(int index) => Path.Combine(folder, FormattableString.Invariant($"{index}"));

    /// <summary>The file keeps its name, as many programs go by the extension.</summary>
    private string PathOf(KeyValuePair<int, ListedObject> one) =>
        Path.Combine(FolderOf(one.Key), Path.GetFileName(one.Value.Key));
}
