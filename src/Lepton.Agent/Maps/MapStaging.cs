using System.Runtime.CompilerServices;
using System.Text.Json;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Brings the items of a map, and the results of earlier maps, to the node.</summary>
/// <remarks>It runs before the attempt's folders are handed to a team's user, who could replace a file.</remarks>
internal sealed class MapStaging(
    Assignment assignment, AttemptFolder folder, Staging staging, AttemptInputs inputs, IRegionData data)
{
    public static string ResultsOf(string step, AttemptFolder folder) =>
        $"{Staging.GroupFolder(step, folder)}.results.jsonl";

    public async Task FetchResults(CancellationToken cancel)
    {
        foreach (var step in assignment.Run.IsSetupOnly ? [] : assignment.Run.Template.ReadsMaps ?? [])
        {
            Directory.CreateDirectory(folder.Inputs);
            try
            {
                var (attempt, path) = (assignment.Attempt, ResultsOf(step, folder));
                await Patience.Try(staging.Limit, c => data.FetchMapResults(attempt, step, path, c), cancel);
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
    public async Task<ItemFile> OpenItems(MapSpec map, string? input, CancellationToken cancel)
    {
        if (map.Items == MapItems.Count) return new(map.Count);
        input ??= inputs.PathOf(MapSpec.FileInput);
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
        FilesOf(map, input).ToList() is [_, ..] paths
            ? paths.SelectMany(path => Read(path, map.Items)).ToAsyncEnumerable()
            : throw new InvalidDataException($"{map.Step} has no output {map.File}");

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

    private IEnumerable<ReadOnlyMemory<byte>> Read(string path, MapItems kind)
    {
        if (!File.Exists(path)) throw new InvalidDataException($"there is no file {Path.GetFileName(path)}");

        // A link among the task's files must not lead the agent out of the task's folders.
        var top = folder.OfTask.First(top => path.StartsWith($"{top}/", StringComparison.Ordinal));
        using var held = new TaskFolder(top, folder.OfTask).Hold(Path.GetRelativePath(top, path), out _);
        using var file = new FileStream(FileCalls.OpenToRead(FileCalls.PathOf(held)), FileAccess.Read, 0);
        foreach (var item in ItemReader.Read(file, kind)) yield return item;
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> Objects([EnumeratorCancellation] CancellationToken cancel)
    {
        var list = assignment.Run.Template.Inputs.First(input => input.IsStreamed).Manifest!;
        var path = Path.Combine(folder.Path, InputManifest.Name);
        await staging.Artifacts.Fetch(list.Sha256, list.Region, path, "list of the map's objects", cancel);
        await using var manifest = File.OpenRead(path);
        await foreach (var (key, stored) in InputManifest.Read(manifest, cancel))
        {
            yield return JsonSerializer.SerializeToUtf8Bytes(new ListedObject(key, stored), AgentJson.Options);
        }
    }
}

/// <summary>An object of a map's prefix, with its path below that prefix.</summary>
internal sealed record ListedObject(string Key, StoredObject Stored);
