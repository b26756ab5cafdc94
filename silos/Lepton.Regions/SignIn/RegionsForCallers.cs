using Lepton.Api;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Regions.SignIn;

/// <summary>Tells callers where else they are served, so that they find another region when this one is lost.</summary>
internal sealed class RegionsForCallers(RegionDirectory directory, bool hasSignIn)
{
    /// <summary>Names the regions in the headers of each answer of the API, which costs no round trip.</summary>
    public static RegionsForCallers Use(WebApplication app)
    {
        var regions = new RegionsForCallers(
            app.Services.GetRequiredService<RegionDirectory>(), app.Services.GetService<ICallers>() is not null);
        app.Use((http, next) =>
        {
            if (http.Request.Path.StartsWithSegments("/api") || http.Request.Path == "/healthz") regions.Name(http);
            return next(http);
        });
        return regions;
    }

    public IEnumerable<Uri> Addresses(HttpContext http) => MayKnow(http) ? Others.Select(region => region.Http) : [];

    /// <summary>Without sign-in, an https address serves machines only.</summary>
    private IEnumerable<RegionEndpoint> Others => directory.Regions
        .Where(region => region.Region != directory.Self && (hasSignIn || region.Http.Scheme == Uri.UriSchemeHttp));

    private bool MayKnow(HttpContext http) =>
        hasSignIn ? http.User.Identity?.IsAuthenticated == true : !LocalCaller.IsStranger(http);

    private void Name(HttpContext http)
    {
        if (!MayKnow(http)) return;
        http.Response.Headers[LeptonHeaders.Region] = directory.Self.Value;
        // A header takes ASCII only.
        var others = string.Join(
            ", ", Others.Select(r => $"{r.Region}={new UriBuilder(r.Http) { Host = r.Http.IdnHost }}"));
        if (others.Length > 0) http.Response.Headers[LeptonHeaders.OtherRegions] = others;
    }
}
