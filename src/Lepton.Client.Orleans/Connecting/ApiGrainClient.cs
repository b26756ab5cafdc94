using System.Diagnostics;
using System.Net;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Messaging;
using Orleans.Runtime;

namespace Lepton.Client.Connecting;

/// <summary>
/// An Orleans client of one region, in a host of its own: the program around it may be a client of other clusters. Once
/// it has connected it finds the region again by itself, at any of its gateways and however often they restart.
/// </summary>
internal sealed class ApiGrainClient : IClientConnectionRetryFilter, IAsyncDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>With its id, a grain is reached without the list of grains, which a starting silo lacks.</summary>
    private static readonly GrainId s_id = GrainId.Create(IApiGrain.Type, "0");

    private readonly GatewayWay _way;
    private readonly Action<GatewayAnswer> _requireAdmitted;
    private readonly IHost _host;
    private CancellationTokenSource _linksHold = new();

    private ApiGrainClient(string region, GatewayWay way, Action<GatewayAnswer> requireAdmitted)
    {
        (_way, _requireAdmitted) = (way, requireAdmitted);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (region, "lepton"));
            client.Services.AddSingleton<IGatewayListProvider>(way.Gateways);
            client.Configure<GatewayOptions>(o => o.GatewayListRefreshPeriod = KnownGateways.LearnEvery);
            client.Services.AddSingleton<IClientConnectionRetryFilter>(this);
            client.Configure<ClientConnectionOptions>(o => o.ConfigureConnection(Begin));
        });
        builder.Services.UseOnlyLeptonManifests();
        _host = builder.Build();
    }

    private IApiGrain Grain => field ??= _host.Services.GetRequiredService<IClusterClient>().GetGrain<IApiGrain>(s_id);

    /// <param name="requireAdmitted">Throws if what the gateway says after a failed try is final.</param>
    public static async Task<ApiGrainClient> Start(
        string region, GatewayWay way, Action<GatewayAnswer> requireAdmitted, CancellationToken cancel)
    {
        var client = new ApiGrainClient(region, way, requireAdmitted);
        try
        {
            await client._host.StartAsync(cancel);
            return client;
        }
        catch (Exception)
        {
            await client.DisposeAsync();
            throw;
        }
    }

    /// <returns>Null: the answer is too large for a message.</returns>
    /// <exception cref="HttpRequestException">No answer has come.</exception>
    public async Task<HttpResponseMessage?> Send(HttpRequestMessage request, CancellationToken cancel)
    {
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancel);
        var headers = request.Headers.NonValidated.Concat(request.Content?.Headers.NonValidated ?? default)
            .ToDictionary(header => header.Key, header => $"{header.Value}", StringComparer.OrdinalIgnoreCase);
        if (Activity.Current?.Id is { } parent) headers.TryAdd("traceparent", parent);
        var call = new ApiRequest(request.Method.Method, request.RequestUri!.PathAndQuery, [.. headers], body);
        if (await Ask(call, cancel) is not { } answer) return null;

        var response = new HttpResponseMessage((HttpStatusCode)answer.Status)
        {
            Content = new ByteArrayContent(answer.Body), RequestMessage = request,
        };
        foreach (var (name, value) in answer.Headers)
        {
            _ = response.Headers.TryAddWithoutValidation(name, value)
                || response.Content.Headers.TryAddWithoutValidation(name, value);
        }

        return response;
    }

    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        _requireAdmitted(await _way.Ask(cancellationToken));
        await Task.Delay(s_pause, cancellationToken);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            using var patience = new CancellationTokenSource(s_pause);
            await _host.StopAsync(patience.Token);
        }
        catch (Exception neverConnected) when (
            neverConnected is OperationCanceledException or InvalidOperationException or ObjectDisposedException)
        {
            // What was never connected cannot be stopped in order.
        }

        _host.Dispose();
    }

    private async Task<ApiAnswer?> Ask(ApiRequest call, CancellationToken cancel)
    {
        // An app that has grains of its own may have put values there. Clearing them ends with this method.
        RequestContext.Clear();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel, Volatile.Read(ref _linksHold).Token);
        try
        {
            var answer = Grain.Send(call);
            answer.Ignore();
            return await answer.WaitAsync(limit.Token);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested)
        {
            var why = limit.IsCancellationRequested ? "the connection was lost" : silent.Message;
            throw new HttpRequestException(HttpRequestError.ConnectionError, why, silent);
        }
    }

    /// <summary>Orleans lets the calls of a lost connection wait for their time-out. Here they end at once.</summary>
    private void Begin(IConnectionBuilder connection)
    {
        _way.Begin(connection);
        connection.Use(next => async opened =>
        {
            try
            {
                await next(opened);
            }
            finally
            {
                await Interlocked.Exchange(ref _linksHold, new()).CancelAsync();
            }
        });
    }

    /// <summary>Signals are for the program around it.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
