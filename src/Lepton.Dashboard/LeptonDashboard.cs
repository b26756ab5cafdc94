using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Dashboard;

/// <summary>
/// The dashboard: pages that come out of this assembly and ask the public REST API of the server that gave them.
/// </summary>
public static class LeptonDashboard
{
    /// <summary>
    /// Addresses of pages. The browser decides what each shows; anything else stays unknown to the server, so that a
    /// mistyped address of the API is not answered with a page.
    /// </summary>
    private static readonly string[] Pages =
    [
        "/", "/topology", "/events", "/submit", "/jobs", "/jobs/{job}", "/tasks", "/tasks/{job}/{index:int}",
        "/compare", "/compare/{job}", "/queues", "/cost", "/feedback", "/silos", "/rebalancing", "/rebalancing/{number}", "/grains", "/grains/{kind}/{**key}",
        "/services", "/service/{team}/{name}", "/pools", "/schedules", "/schedules/{id}", "/timeline", "/datasets",
        "/storage",
    ];

    /// <summary>
    /// Serves the pages at <c>/</c>, beside the API. They are open to anyone: what they show of a fleet they ask the API
    /// for.
    /// </summary>
    public static IEndpointRouteBuilder MapLeptonDashboard(this IEndpointRouteBuilder app) =>
        app.MapLeptonDashboard(static _ => []);

    /// <summary>The same in a fleet: while this server is silent, a page may ask which other region lives.</summary>
    /// <param name="app">The server.</param>
    /// <param name="otherRegions">Gives the addresses that the sender of a request may know.</param>
    public static IEndpointRouteBuilder MapLeptonDashboard(
        this IEndpointRouteBuilder app, Func<HttpContext, IEnumerable<Uri>> otherRegions)
    {
        var files = WebFiles.Embedded;
        foreach (var page in Pages) Map(page, http => files.Index(http, otherRegions(http)));
        Map("/icon.svg", http => files.Send(http, "icon.svg"));
        Map("/assets/{name}", http => files.Send(http, $"assets/{http.Request.RouteValues["name"]}"));
        return app;

        void Map(string path, RequestDelegate send) =>
            app.MapMethods(path, [HttpMethods.Get, HttpMethods.Head], send).AllowAnonymous().ExcludeFromDescription();
    }
}
