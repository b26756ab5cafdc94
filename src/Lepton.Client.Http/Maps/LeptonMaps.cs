using System.Text.Json;

namespace Lepton.Client;

/// <summary>Starts typed maps, and attaches to them. A map that was started needs no running client.</summary>
public static class LeptonMaps
{
    /// <summary>Uploads the items, and starts a map over them. Returns when the job is durable.</summary>
    public static Task<MapHandle<TResult>> MapAsync<TItem, TResult>(
        this ILepton lepton,
        MapFunction<TItem, TResult> function,
        IEnumerable<TItem> items,
        MapOptions? options = null,
        CancellationToken cancel = default) => lepton.MapAsync(function, items.ToAsyncEnumerable(), options, cancel);

    /// <summary>Uploads the items, and starts a map over them. Returns when the job is durable.</summary>
    public static Task<MapHandle<TResult>> MapAsync<TItem, TResult>(
        this ILepton lepton,
        MapFunction<TItem, TResult> function,
        IAsyncEnumerable<TItem> items,
        MapOptions? options = null,
        CancellationToken cancel = default)
    {
        return Start(lepton, function, new(), WriteItems, options ?? new(), cancel);

        async Task WriteItems(Stream file)
        {
            using var lines = new JsonLines(file);
            await foreach (var item in items.WithCancellation(cancel))
            {
                cancel.ThrowIfCancellationRequested();
                JsonSerializer.Serialize(lines.Begin(), item, function.Item);
                lines.End();
            }
        }
    }

    /// <summary>Starts a map over the numbers from 0 that are less than the count.</summary>
    public static Task<MapHandle<TResult>> MapAsync<TResult>(
        this ILepton lepton,
        MapFunction<int, TResult> function,
        int count,
        MapOptions? options = null,
        CancellationToken cancel = default) =>
        Start(lepton, function, new() { Count = count }, null, options ?? new(), cancel);

    /// <summary>Starts a map over the objects below a prefix, such as <c>s3://corpus/books/</c>.</summary>
    public static Task<MapHandle<TResult>> MapAsync<TResult>(
        this ILepton lepton,
        MapFunction<MapObject, TResult> function,
        string prefix,
        MapOptions? options = null,
        CancellationToken cancel = default) =>
        Start(lepton, function, new() { Objects = prefix }, null, options ?? new(), cancel);

    /// <summary>Starts a map over the rows of CSV or Parquet files.</summary>
    public static Task<MapHandle<TResult>> MapRowsAsync<TRow, TResult>(
        this ILepton lepton,
        MapFunction<TRow, TResult> function,
        MapTable table,
        MapOptions? options = null,
        CancellationToken cancel = default) => Start(lepton, function, table.Source, null, options ?? new(), cancel);

    /// <summary>Attaches to a map by the id of its job.</summary>
    /// <param name="step">Needed if the job has several maps.</param>
    public static MapHandle<TResult> Map<TItem, TResult>(
        this ILepton lepton, MapFunction<TItem, TResult> function, string id, string? step = null) =>
        new(lepton.Job(id), step, function.Result);

    private static async Task<MapHandle<TResult>> Start<TItem, TResult>(
        ILepton lepton,
        MapFunction<TItem, TResult> function,
        SpecMap source,
        Func<Stream, Task>? writeItems,
        MapOptions options,
        CancellationToken cancel)
    {
        var spec = options.Spec ?? new(function.Name);
        if (spec.Tasks is not null) throw new ArgumentException("The Spec of a map takes no Tasks.", nameof(options));
        var run = spec.Run ?? new();
        var isOwnProgram = run is { Command: null, Script: null, Args: null };
        if (isOwnProgram) run = run with { Command = OwnProgram.CommandFor(function.Name) };
        run = run with { Env = new(run.Env ?? []) { [MapWorker.FunctionVariable] = function.Name } };

        var within = await Residency(lepton, spec, cancel);
        if (isOwnProgram && spec.Files is null)
        {
            spec = spec with { Files = await Upload(file => OwnProgram.Pack(AppContext.BaseDirectory, file, cancel)) };
        }

        var map = source with
        {
            JsonLines = writeItems is null ? null : await Upload(writeItems),
            Csv = await Table(source.Csv),
            Parquet = await Table(source.Parquet),
            Workers = options.Workers,
            Batch = options.Batch,
            Retries = options.Retries,
            Timeout = options.Timeout,
            Channel = "pipes",
        };
        var workers = new SpecTask(function.Name) { Map = map, Run = run, Resources = options.Resources };
        spec = spec with { Run = null, Tasks = [workers] };
        return lepton.Map(function, (await lepton.StartAsync(spec, new(options.IdempotencyKey), cancel)).Id);

        async Task<string?> Table(string? place)
        {
            if (place is null || (place.IndexOf(':') > 1 && !Path.Exists(place))) return place;
            if (Directory.Exists(place) || (place.Contains('*') && !File.Exists(place)))
            {
                throw new ArgumentException($"'{place}' is a folder or a pattern. Put its files in a bucket.");
            }

            await using var file = File.OpenRead(place);
            return await lepton.UploadAsync(file, within, cancel);
        }

        async Task<string> Upload(Func<Stream, Task> write)
        {
            await using var file = new FileStream(
                Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, 1 << 16,
                FileOptions.DeleteOnClose);
            await write(file);
            return await lepton.UploadAsync(file, within, cancel);
        }
    }

    /// <summary>The regions in which the job's data may be; null: all.</summary>
    private static async Task<IReadOnlyList<string>?> Residency(
        ILepton lepton, LeptonSpec spec, CancellationToken cancel)
    {
        if (spec.Placement?.Residency is not { } residency) return null;
        var probe = new LeptonSpec(spec.Name)
        {
            Queue = spec.Queue,
            Run = new() { Command = ["true"] },
            Placement = new() { Residency = residency },
        };
        return (await lepton.ValidateAsync(probe.ToJson(), cancel)).Residency;
    }
}
