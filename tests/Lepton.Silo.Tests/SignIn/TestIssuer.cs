using System.Security.Claims;
using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;
using OpenIddict.Abstractions;
using OpenIddict.Server;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>A whole OpenID Connect issuer on this machine. Whoever comes is the person that the test has named, without a password.</summary>
internal sealed class TestIssuer : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly RSA _key;
    private readonly string _keyId;

    private TestIssuer(WebApplication app, RSA key, int port, string keyId) =>
        (_app, _key, _keyId, Address) = (app, key, keyId, new Uri($"http://127.0.0.1:{port}/"));

    public Uri Address { get; }

    /// <summary>What it signs with; regions read the open half of it there.</summary>
    public SecurityKey Key => new RsaSecurityKey(_key) { KeyId = _keyId };

    public string Name { get; set; } = "ada";

    public string[] Groups { get; set; } = [];

    public static async Task<TestIssuer> Start(int port, string keyId = "test")
    {
        TestIssuer? issuer = null;
        var key = RSA.Create(2048);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls($"http://127.0.0.1:{port}");
        builder.Services.AddAuthentication();
        builder.Services.Configure<KeyManagementOptions>(keys => keys.XmlRepository = new MemoryKeys());
        builder.Services.AddOpenIddict().AddServer(server =>
        {
            server.SetAuthorizationEndpointUris("authorize").SetTokenEndpointUris("token");
            server.AllowAuthorizationCodeFlow().RequireProofKeyForCodeExchange();
            server.AddEphemeralEncryptionKey().AddSigningKey(new RsaSecurityKey(key) { KeyId = keyId });
            server.RegisterScopes("profile");
            server.EnableDegradedMode();
            server.UseAspNetCore().DisableTransportSecurityRequirement();
            server.AddEventHandler<OpenIddictServerEvents.ValidateAuthorizationRequestContext>(b => b.UseInlineHandler(context =>
            {
                if (context.ClientId != "lepton" || !context.RedirectUri!.EndsWith("/sign-in/callback", StringComparison.Ordinal)) context.Reject("invalid_client");
                return default;
            }));
            server.AddEventHandler<OpenIddictServerEvents.ValidateTokenRequestContext>(b => b.UseInlineHandler(_ => default));
            server.AddEventHandler<OpenIddictServerEvents.HandleAuthorizationRequestContext>(b => b.UseInlineHandler(context =>
            {
                var identity = new ClaimsIdentity("test");
                identity.AddClaim(new Claim("sub", $"id-of-{issuer!.Name}"));
                identity.AddClaim(new Claim("preferred_username", issuer.Name));
                foreach (var group in issuer.Groups) identity.AddClaim(new Claim("groups", group));
                identity.SetDestinations(_ => [OpenIddictConstants.Destinations.IdentityToken]);
                context.Principal = new ClaimsPrincipal(identity);
                context.Principal.SetScopes("openid", "profile");
                return default;
            }));
        });
        var app = builder.Build();
        issuer = new TestIssuer(app, key, port, keyId);
        await app.StartAsync();

        // The issuer's first answer takes over a second of CPU, and a silo waits only 5 s for its keys.
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await http.GetStringAsync(new Uri(issuer.Address, ".well-known/openid-configuration"));
        return issuer;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        _key.Dispose();
    }

    /// <summary>Keeps the data protection keys of ASP.NET Core out of the home folder.</summary>
    private sealed class MemoryKeys : IXmlRepository
    {
        private XElement[] _keys = [];

        public IReadOnlyCollection<XElement> GetAllElements() => _keys;

        public void StoreElement(XElement element, string friendlyName) => _keys = [.. _keys, element];
    }
}
