using Lepton.Api.Guarding;
using Microsoft.OpenApi;

namespace Lepton.Api.Description;

/// <summary>Describes the API key, and the role that each operation needs by <see cref="RouteRules"/>.</summary>
internal static class RouteSecurity
{
    private const string Scheme = "ApiKey";

    public static void AddTo(OpenApiDocument document)
    {
        document.AddComponent<IOpenApiSecurityScheme>(Scheme, new OpenApiSecurityScheme
        {
            Type = SecuritySchemeType.Http,
            Scheme = "bearer",
            Description =
                "An API key from `lepton key create`, or a token of the organisation's identity provider. "
                + "A server without sign-in serves only its own machine and needs no key. "
                + "Each operation names the lowest role that may call it: viewer, submitter, operator or admin. "
                + "Operations for the role machine are open only to agents and regions, which may show a client "
                + "certificate instead of a key.",
        });
        foreach (var (path, method, operation) in document.AllOperations())
        {
            if (RouteRules.OfDescribed(method.Method, path) is not { } needed || needed == RouteRules.Anyone) continue;
            var scheme = new OpenApiSecuritySchemeReference(Scheme, document);
            operation.Security = [new OpenApiSecurityRequirement { [scheme] = [RouteRules.Words(needed)] }];
        }
    }
}
