using System.Net;
using Lepton.Api;
using Lepton.Api.Guarding;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Runtime;

namespace Lepton.Regions.Silos;

/// <summary>Stands in for Kestrel, so that requests from <see cref="ApiGrain"/> run the same application.</summary>
internal sealed class InProcessServer(IServer kestrel, RegionConfiguration region, IHostApplicationLifetime lifetime)
    : IServer
{
    /// <summary>A larger message would hold up the other calls on its connection.</summary>
    internal const int LargestRead = 4 << 20;

    private readonly TaskCompletionSource<Func<IFeatureCollection, Task>> _application =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public IFeatureCollection Features => kestrel.Features;

    public static void Add(IServiceCollection services, RegionConfiguration region)
    {
        var kestrel = services.Last(service => service.ServiceType == typeof(IServer)).ImplementationType!;
        services.AddSingleton(kestrel);
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<InProcessServer>(
            provider, provider.GetRequiredService(kestrel), region));
        services.AddSingleton<IServer>(provider => provider.GetRequiredService<InProcessServer>());
    }

    public async Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        await kestrel.StartAsync(application, cancellationToken);
        _application.SetResult(async features =>
        {
            var context = application.CreateContext(features);
            try
            {
                await application.ProcessRequestAsync(context);
            }
            finally
            {
                await features.GetRequiredFeature<Exchange>().Complete();
                application.DisposeContext(context, null);
            }
        });
    }

    public Task StopAsync(CancellationToken cancellationToken) => kestrel.StopAsync(cancellationToken);

    /// <summary>Kestrel is a service of its own, and is disposed as one.</summary>
    public void Dispose()
    {
    }

    /// <inheritdoc cref="IApiGrain.Send"/>
    public async Task<ApiAnswer?> Serve(ApiRequest request)
    {
        var url = new Uri(region.Http, request.Target);
        if (!url.AbsolutePath.StartsWith($"{LeptonApi.Prefix}/", StringComparison.Ordinal))
        {
            return new ApiAnswer(StatusCodes.Status404NotFound, [], []);
        }

        using var exchange = new Exchange(request, url, lifetime.ApplicationStopping);
        var features = exchange.Features();
        features.Set(LocalCaller.AtGateway);

        // A call does not tell its machine. The audit entry of its connection does.
        var from = region.PrivateGateway is null ? IPAddress.Loopback : null;
        features.Set<IHttpConnectionFeature>(new HttpConnectionFeature { RemoteIpAddress = from });
        await (await _application.Task.WaitAsync(exchange.RequestAborted))(features);
        if (exchange.RequestAborted.IsCancellationRequested) throw new SiloUnavailableException("The silo stops.");
        var answer = exchange.Answer();
        return HttpMethods.IsGet(request.Method) && answer.Body.Length > LargestRead ? null : answer;
    }
}
