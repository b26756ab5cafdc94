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
            // Another program need not read the items as these types.
            var (isChecked, index) = (OwnProgram.IsMeant(options?.Spec?.Run), 0);
            using var lines = new JsonLines(file);
            await foreach (var item in items.WithCancellation(cancel))
            {
                cancel.ThrowIfCancellationRequested();
                if (!isChecked) JsonSerializer.Serialize(lines.Begin(), item, function.Item);
                else lines.Begin().WriteRawValue(Whole(item, $"Item {index++}"), true);
                lines.End();
            }
        }

        byte[] Whole(TItem item, string name) =>
            new WholeValue(allowsJsonElement: true).Write(item, function.Item, name);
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
        var (isOwnProgram, isSent) = (OwnProgram.IsMeant(run), lepton is not IRunsInProcess);
        if (isOwnProgram) run = CallerLocale.AddTo(OwnProgram.Start(run, function.Name, isSent));
        run = run with { Env = new(run.Env ?? []) { [MapWorker.FunctionVariable] = function.Name } };

        var uploads = await JobUploads.For(lepton, spec, spec.Placement, cancel);
        var items = writeItems is null ? null : await uploads.Upload(writeItems);
        if (isOwnProgram && uploads.NeedsProgram && spec.Files is null)
        {
            var folder = AppContext.BaseDirectory;
            spec = spec with { Files = await uploads.Upload(file => OwnProgram.Pack(folder, file, null, cancel)) };
        }

        var map = source with
        {
            JsonLines = items,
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
            return await uploads.Upload(file);
        }
    }
}
