using System.Diagnostics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Client;

/// <summary>Answers the requests of a map with a registered handler.</summary>
internal abstract class MapWorker(string name)
{
    /// <summary>The variable that names the function which a worker serves. A spec may set no LEPTON_ name.</summary>
    public const string FunctionVariable = "MAP_FUNCTION";

    public const string RequestsVariable = "LEPTON_MAP_REQUESTS", AnswersVariable = "LEPTON_MAP_ANSWERS";

    public string Name => name;

    /// <summary>Chooses the worker of this name, or without a name the only one.</summary>
    public static MapWorker Choose(IReadOnlyList<MapWorker> workers, string? name) =>
        (name is null && workers is [var only] ? only : workers.LastOrDefault(worker => worker.Name == name))
        ?? throw new InvalidOperationException(
            $"{FunctionVariable} is '{name}', and must name one of the functions that have a handler: "
            + $"[{string.Join(", ", workers.Select(worker => worker.Name))}].");

    /// <summary>Returns when the requests end. An item that the stop interrupts gets no answer.</summary>
    /// <param name="open">Opens the requests for reading, or the answers for writing.</param>
    public abstract Task Serve(IServiceProvider services, Func<FileAccess, Stream> open, LeptonContext task);

    /// <summary>Disposes what no container has created.</summary>
    public static async ValueTask Dispose(object created)
    {
        if (created is IAsyncDisposable later) await later.DisposeAsync();
        else (created as IDisposable)?.Dispose();
    }
}

/// <param name="create">Gives the handler for a scope, and whether the worker must dispose it.</param>
internal sealed class MapWorker<TItem, TResult>(
    MapFunction<TItem, TResult> function,
    Func<IServiceProvider, (IMapBatchHandler<TItem, TResult> Handler, bool IsOwn)> create)
    : MapWorker(function.Name)
{
    public override async Task Serve(IServiceProvider services, Func<FileAccess, Stream> open, LeptonContext task)
    {
        task.Enter();
        CallerLocale.Enter(task);
        var stop = task.CancellationToken;

        // Open pipes tell the agent that the worker is ready, so the handler loads its model first.
        await InScope(services, static _ => default);
        await using var requests = await Task.Run(() => open(FileAccess.Read), stop).WaitAsync(stop);
        await using var output = await Task.Run(() => open(FileAccess.Write), stop).WaitAsync(stop);
        using var answers = new JsonLines(output);
        await foreach (var request in JsonLines.Read(requests, stop))
        {
            var index = request.GetProperty("index").GetInt32();
            var answer = Begin(answers, index);
            using var span = WorkerTrace.Start(Name, task)?.SetTag("lepton.item", index);
            try
            {
                await InScope(services, handler => Handle(handler, request, answer, stop));
            }
            catch (Exception failure)
            {
                stop.ThrowIfCancellationRequested();
                await Console.Error.WriteLineAsync($"The request at item {index} has failed: {failure}");
                answer = Begin(answers, index);
                span?.SetStatus(ActivityStatusCode.Error, failure.Message);
                answer.WriteString("error", RemoteException.Summary(failure));
            }

            answer.WriteEndObject();
            answers.End();
        }
    }

    private async ValueTask InScope(IServiceProvider services, Func<IMapBatchHandler<TItem, TResult>, ValueTask> call)
    {
        await using var scope = services.CreateAsyncScope();
        var (handler, isOwn) = create(scope.ServiceProvider);
        try
        {
            await call(handler);
        }
        finally
        {
            if (isOwn) await Dispose(handler);
        }
    }

    private static Utf8JsonWriter Begin(JsonLines answers, int index)
    {
        var answer = answers.Begin();
        answer.WriteStartObject();
        answer.WriteNumber("index", index);
        return answer;
    }

    private async ValueTask Handle(
        IMapBatchHandler<TItem, TResult> handler, JsonElement request, Utf8JsonWriter answer, CancellationToken stop)
    {
        var isBatch = request.TryGetProperty("items", out var batch);
        TItem[] items = isBatch ? [.. batch.EnumerateArray().Select(Item)] : [Item(request.GetProperty("item"))];
        var results = await handler.HandleBatchAsync(items, stop);
        if (results.Count != items.Length)
        {
            throw new InvalidOperationException(
                $"The handler must return one result for each item, and returned {results.Count} for {items.Length}.");
        }

        answer.WritePropertyName(isBatch ? "results" : "result");
        if (isBatch) answer.WriteStartArray();
        foreach (var result in results) Write(answer, result);
        if (isBatch) answer.WriteEndArray();
    }

    private void Write(Utf8JsonWriter answer, TResult result)
    {
        var (json, refusal) = new WholeValue(allowsJsonElement: true).TryWrite(result, function.Result, "The result");

        // JSON that .NET cannot read passes: another language needs no such type, and .NET gets an exception.
        if (refusal is { InnerException: null }) throw refusal;
        answer.WriteRawValue(json, true);
    }

    private TItem Item(JsonElement item) => item.Deserialize(function.Item)!;
}
