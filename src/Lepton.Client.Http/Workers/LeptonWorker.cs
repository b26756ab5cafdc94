using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Lepton.Client;

/// <summary>Makes a program the worker of its own methods and maps.</summary>
public static class LeptonWorker
{
    /// <summary>
    /// If Lepton has started this program as a worker, runs the method or answers the map's items, and returns true.
    /// The program should then exit, and is ended after 30 seconds. Otherwise it returns false at once.
    /// </summary>
    /// <param name="services">The app's services. Each call gets a scope of them.</param>
    public static async Task<bool> RunLeptonWorkerAsync(
        this IServiceProvider services, CancellationToken cancel = default)
    {
        List<MapWorker> maps = [.. services.GetService<IEnumerable<MapWorker>>() ?? []];
        OwnProgram.Offer(maps.Select(map => map.Name), services.GetService<IHostEnvironment>()?.EnvironmentName);

        // The source is not disposed, because a late signal may still cancel it.
        var stop = new CancellationTokenSource();
        var task = new LeptonContext(Environment.GetEnvironmentVariable, stop.Token);
        var isMap = task.Variable(MapWorker.RequestsVariable) is not null;
        if (!isMap && task.Variable(MethodCall.Variable) is null) return false;

        var main = WorkerExit.MainThread;
        await using var link = cancel.Register(stop.Cancel);
        using var signal = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            context.Cancel = true;
            stop.Cancel();
        });
        using var tracing = WorkerTrace.Export(services);
        try
        {
            if (!isMap) await MethodWorker.Run(services, task);
            else await MapWorker.Choose(maps, task.Variable(MapWorker.FunctionVariable)).Serve(services, Open, task);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // A map leases the open items again. A method has no result yet, so it must not count as a success.
            if (!isMap) ExitWithFailure();
        }
        catch (Exception failure)
        {
            // The task's status quotes the last line of its log.
            await Console.Error.WriteLineAsync(
                $"{failure}\n{RemoteException.Summary(failure)}", CancellationToken.None);
            ExitWithFailure();
        }

        WorkerExit.Begin(main);
        return true;
    }

    /// <summary>The same for a program without services. Its classes need a constructor without parameters.</summary>
    public static Task<bool> RunAsync(CancellationToken cancel = default) =>
        new NoServices().RunLeptonWorkerAsync(cancel);

    /// <summary>The program still disposes its services. This code then replaces the one that Main returns.</summary>
    private static void ExitWithFailure() =>
        AppDomain.CurrentDomain.ProcessExit += static (_, _) => Environment.ExitCode = 1;

    private static FileStream Open(FileAccess access)
    {
        var variable = access == FileAccess.Read ? MapWorker.RequestsVariable : MapWorker.AnswersVariable;
        var path = Environment.GetEnvironmentVariable(variable)
            ?? throw new InvalidOperationException($"{variable} is not set.");
        return new(path, FileMode.Open, access, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
    }

    private sealed class NoServices : IServiceProvider, IServiceScopeFactory, IServiceScope
    {
        public IServiceProvider ServiceProvider => this;

        public object? GetService(Type serviceType) => serviceType == typeof(IServiceScopeFactory) ? this : null;

        public IServiceScope CreateScope() => this;

        public void Dispose()
        {
        }
    }
}
