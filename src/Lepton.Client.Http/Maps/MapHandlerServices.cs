using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Lepton.Client;

/// <summary>Makes a program the worker of its own maps.</summary>
public static class MapHandlerServices
{
    /// <summary>Registers the handler of a function, as a singleton unless it is registered already.</summary>
    public static IServiceCollection AddMapHandler<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler, TItem, TResult>(
        this IServiceCollection services, MapFunction<TItem, TResult> function)
        where THandler : class, IMapBatchHandler<TItem, TResult>
    {
        services.TryAddSingleton<THandler>();
        return services.AddSingleton<MapWorker>(
            new MapWorker<TItem, TResult>(function, static provider => provider.GetRequiredService<THandler>()));
    }

    /// <summary>
    /// If Lepton has started this program as a worker, answers items until they end or SIGTERM comes, and returns true.
    /// The program should then exit. Otherwise it returns false at once.
    /// </summary>
    public static async Task<bool> RunMapWorkerAsync(this IServiceProvider services, CancellationToken cancel = default)
    {
        List<MapWorker> workers = [.. services.GetServices<MapWorker>()];
        foreach (var offered in workers) OwnProgram.Offer(offered.Name);
        if (Environment.GetEnvironmentVariable(MapWorker.RequestsVariable) is not { Length: > 0 }) return false;

        var worker = MapWorker.Choose(workers, Environment.GetEnvironmentVariable(MapWorker.FunctionVariable));
        // The source is not disposed, because a late signal may still cancel it.
        var stop = new CancellationTokenSource();
        await using var link = cancel.Register(stop.Cancel);
        using var signal = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            context.Cancel = true;
            stop.Cancel();
        });
        await using var scope = services.CreateAsyncScope();
        try
        {
            await worker.Serve(scope.ServiceProvider, OpenPipe, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The job leases the open items again.
        }

        return true;
    }

    private static FileStream OpenPipe(FileAccess access)
    {
        var variable = access == FileAccess.Read ? MapWorker.RequestsVariable : MapWorker.AnswersVariable;
        var path = Environment.GetEnvironmentVariable(variable)
            ?? throw new InvalidOperationException($"{variable} is not set.");
        return new(path, FileMode.Open, access, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
    }
}
