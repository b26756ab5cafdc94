using Lepton.Api.Endpoints;
using Lepton.Api.Errors;
using Lepton.Api.Guarding;
using Lepton.Api.History;
using Lepton.Api.SignIn;
using Lepton.Client.Wire;
using Lepton.Identity;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Lepton.Api;

/// <summary>The REST API over an <see cref="Lepton.Client.ILepton"/> that the host has registered: two calls, <c>AddLeptonApi</c> and <c>MapLeptonApi</c>.</summary>
public static class LeptonApi
{
    public const string Prefix = "/api/v1";

    /// <summary>Largest body of a submit or validate.</summary>
    public const int LargestBodyBytes = 1024 * 1024;

    /// <summary>Submits worked on at one time; further ones are told to come again. Bounds memory where the store is slow.</summary>
    public const int MostSubmits = 512;

    /// <summary>Bytes of the bodies of all submits worked on at one time.</summary>
    public const long MostSubmitBytes = 64L << 20;

    /// <summary>
    /// Services of the API, and in front of the whole pipeline: readable errors, the guard that keeps a server without authentication to this
    /// machine and away from web pages, and where the services have a <see cref="Registrar"/> the one that lets known machines in over HTTPS.
    /// </summary>
    public static IServiceCollection AddLeptonApi(this IServiceCollection services)
    {
        services.AddOpenApi("v1", ApiDescription.Configure);
        services.ConfigureHttpJsonOptions(json =>
        {
            json.SerializerOptions.TypeInfoResolverChain.Insert(0, LeptonJson.Default);
            json.SerializerOptions.TypeInfoResolverChain.Insert(1, HistoryJson.Default);
            json.SerializerOptions.NumberHandling = System.Text.Json.Serialization.JsonNumberHandling.Strict;
        });
        services.Configure<RouteHandlerOptions>(o => o.ThrowOnBadRequest = true);
        services.AddSingleton(new SubmitGate(MostSubmits, MostSubmitBytes));
        services.TryAddSingleton<OpenShare>(() => 1);
        services.AddTransient<IStartupFilter, FrontOfPipeline>();
        services.AddHostedService<LoopbackAddresses>();
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton<PastDay>();
        services.AddSingleton<QueueHistory>();
        return services;
    }

    /// <summary>All endpoints: <c>/api/v1/...</c>, <c>/healthz</c>, <c>/readyz</c>, <c>/openapi/v1.json</c>, <c>/reference</c>.</summary>
    public static IEndpointRouteBuilder MapLeptonApi(this IEndpointRouteBuilder app)
    {
        app.MapOpenApi();
        ReferencePage.Map(app);
        HealthEndpoints.Map(app);
        var api = app.MapGroup(Prefix).AddEndpointFilter(KnownParameters.Check);
        SubmitEndpoints.Map(api);
        TaskEndpoints.Map(api);
        EndsEndpoint.Map(api);
        JobEventEndpoint.Map(api);
        LogEndpoints.Map(api);
        OutputEndpoints.Map(api);
        CheckpointEndpoints.Map(api);
        MetricEndpoints.Map(api);
        JobEndpoints.Map(api);
        UpdateEndpoints.Map(api);
        MapResultEndpoints.Map(api);
        FleetEndpoints.Map(api);
        HoldingEndpoints.Map(api);
        PlanEndpoints.Map(api);
        KeyEndpoints.Map(api);
        AuditEndpoints.Map(api);
        WatchEndpoint.Map(api);
        EventEndpoints.Map(api);
        DataSetEndpoints.Map(api);
        StorageEndpoints.Map(api);
        CostEndpoints.Map(api);
        HistoryEndpoint.Map(api);
        SecretEndpoints.Map(api);
        SettingsEndpoints.Map(api);
        ServiceEndpoints.Map(api);
        ScheduleEndpoints.Map(api);
        if (app.ServiceProvider.GetService<ICallers>() is null) return app;
        SignInEndpoints.Map(app);
        ApproveEndpoints.Map(app, api);
        return app;
    }

    /// <summary>Puts the API's middleware before everything that the host adds, so that forgetting it is not possible.</summary>
    private sealed class FrontOfPipeline : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            if (app.ApplicationServices.GetService<IAuditLog>() is not null) app.UseMiddleware<AuditTrail>();
            app.UseMiddleware<ProblemMiddleware>();
            app.UseWhen(HttpsGuard.IsFor, https => https.UseMiddleware<HttpsGuard>());
            app.UseWhen(context => !HttpsGuard.IsFor(context), plain => plain.UseMiddleware<LoopbackGuard>());
            app.UseMiddleware<LoadShedding>();
            next(app);
        };
    }
}
