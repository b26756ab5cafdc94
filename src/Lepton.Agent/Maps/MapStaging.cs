using System.Runtime.CompilerServices;
using System.Text.Json;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Maps.Tables;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Brings the items of a map, and the results of earlier maps, to the node.</summary>
/// <remarks>It runs before the attempt's folders are handed to a team's user, who could replace a file.</remarks>
internal sealed class MapStaging(
    Assignment assignment,
    AttemptFolder folder,
    Staging staging,
    AttemptInputs inputs,
    IRegionData data,
    RangedDownload downloads)
{
    private PinnedInput? Streamed => assignment.Run.Template.Inputs.OrEmpty().FirstOrDefault(input => input.IsStreamed);

    public static string ResultsOf(string step, AttemptFolder folder) =>
        $"{Staging.GroupFolder(step, folder)}.results.jsonl";

    public async Task FetchResults(CancellationToken cancel)
    {
        foreach (var step in assignment.Run.IsSetupOnly ? [] : assignment.Run.Template.ReadsMaps ?? [])
        {
            try
            {
                var (attempt, draft) = (assignment.Attempt, folder.NewDraft());
                await Patience.Try(staging.Limit, c => data.FetchMapResults(attempt, step, draft, c), cancel);
                folder.Confine(folder.Inputs).MoveIn(draft, Path.GetFileName(ResultsOf(step, folder)));
            }
            catch (Exception failure) when (failure is StoreUnavailableException or InvalidDataException
                or InvalidOperationException)
            {
                throw new PreparationException($"The results of {step} cannot be fetched: {failure.Message}", failure)
                {
                    MayWorkLater = failure is not InvalidDataException,
                };
            }
        }
    }

    /// <param name="input">The staged artifact or object of the task; null: it has none.</param>
    /// <exception cref="InvalidDataException">No worker can read the items.</exception>
    public async Task<IMapItems> OpenItems(MapSpec map, string? input, CancellationToken cancel)
    {
        if (map.Items == MapItems.Count) return new ItemFile(map.Count);
        input ??= inputs.PathOf(MapSpec.FileInput);
        if (map.Items == MapItems.Parquet)
        {
            var files = Streamed is null
                ? LocalFiles(map, input)
                : await Listed(cancel).Where(one => TableColumns.IsData(one.Key)).Select(InBucket).ToListAsync(cancel);
            return await ParquetItems.Open(map, files.Count > 0 ? files : throw NoFiles(map), cancel);
        }

        var file = new ItemFile(folder.Path);
        try
        {
            await file.Fill(map.Items == MapItems.Objects ? Objects(cancel) : Lines(map, input), cancel);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private IAsyncEnumerable<ReadOnlyMemory<byte>> Lines(MapSpec map, string? input) =>
        LocalFiles(map, input) is [_, ..] files
            ? files.SelectMany(file => Read(file, map)).ToAsyncEnumerable()
            : throw NoFiles(map);

    private static InvalidDataException NoFiles(MapSpec map) =>
        new(map.Step is null ? "the folder or prefix has no files" : $"{map.Step} has no output {map.File}");

    /// <summary>The files of a step with several tasks are read one after the other.</summary>
    private IEnumerable<string> FilesOf(MapSpec map, string? input) => map switch
    {
        { Items: MapItems.Results } => [ResultsOf(map.Step!, folder)],
        { Step: { } step } =>
            from output in assignment.Run.Upstream.OrEmpty()
            where output.Group == step && output.Result is null or { Phase: TaskPhase.Succeeded }
            orderby output.IndexInGroup
            select Path.Combine(Staging.GroupFolder(step, folder), $"{output.IndexInGroup}", map.File!),
        { File: { } name } => [Path.Combine(folder.Work, name)],
        _ => [input!],
    };

    private List<TableFile> LocalFiles(MapSpec map, string? input) => [.. FilesOf(map, input).SelectMany(path =>
    {
        using var held = folder.Confine(path).Hold("", out var outside);
        var kind = held is null ? null : FileCalls.StateOf(held)?.Kind;
        if (kind == FileKind.File || outside is not null) return [Local("", path)];
        var name = Path.GetFileName(path);
        if (!map.IsTable || kind != FileKind.Folder) throw new InvalidDataException($"there is no file {name}");
        return new TaskFolder(path, folder.OfTask).Read()
            .Where(entry => TableColumns.IsData(entry.Name) && (entry.Why is null || entry.IsLoss))
            .OrderBy(entry => entry.Name, StringComparer.Ordinal)
            .Select(entry => Local(entry.Name, Path.Combine(path, entry.Name)));
    })];

    /// <summary>A link among the task's files must not lead the agent out of the task's folders.</summary>
    private TableFile Local(string name, string path) => new(name, block =>
    {
        var top = folder.OfTask.First(top => path.StartsWith($"{top}/", StringComparison.Ordinal));
        return new(new TaskFolder(top, folder.OfTask).OpenToRead(Path.GetRelativePath(top, path)));
    });

    private TableFile InBucket(ListedObject listed) => new(listed.Key, block =>
    {
        var (stored, path) = (listed.Stored, Path.Combine(folder.Path, PinnedInput.KeyOf(listed.Stored)));
        var download =
            downloads.Sparse(new(stored.Uri, stored.SizeBytes, Sign) { Version = stored.Version }, path, block);
        return new(FileCalls.OpenToRead(path), download);

        async Task<string> Sign(bool isRenewal, CancellationToken cancel)
        {
            try
            {
                return (await data.For(assignment.Run.Tenant).SignInputs(assignment.Attempt, [stored], cancel))[0].Url!;
            }
            catch (IOException away)
            {
                throw new StoreUnavailableException($"The region does not sign it: {away.Message}", false, away);
            }
        }
    });

    private static IEnumerable<ReadOnlyMemory<byte>> Read(TableFile file, MapSpec map)
    {
        using var content = file.Open(0);
        var all = map.IsTable ? CsvRecords.Read(content, map.Columns) : ItemReader.Read(content, map.Items);
        using var items = all.GetEnumerator();
        while (HasNext()) yield return items.Current;

        bool HasNext()
        {
            try
            {
                return items.MoveNext();
            }
            catch (InvalidDataException wrong) when (file.Name != "")
            {
                throw new InvalidDataException($"{file.Name}: {wrong.Message}", wrong);
            }
        }
    }

    private IAsyncEnumerable<ReadOnlyMemory<byte>> Objects(CancellationToken cancel) => Listed(cancel)
        .Select(ReadOnlyMemory<byte> (listed) => JsonSerializer.SerializeToUtf8Bytes(listed, AgentJson.Options));

    private async IAsyncEnumerable<ListedObject> Listed([EnumeratorCancellation] CancellationToken cancel)
    {
        if (Streamed!.Manifest is not { } list)
        {
            yield return new("", Streamed.Object!);
            yield break;
        }

        var path = Path.Combine(folder.Path, InputManifest.Name);
        await staging.Artifacts.Fetch(list.Sha256, list.Region, path, "list of the map's objects", cancel);
        await using var manifest = File.OpenRead(path);
        await foreach (var (key, stored) in InputManifest.Read(manifest, cancel)) yield return new(key, stored);
    }
}

/// <summary>An object of a map's prefix, with its path below that prefix.</summary>
internal sealed record ListedObject(string Key, StoredObject Stored);
