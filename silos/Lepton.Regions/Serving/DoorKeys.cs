using System.Security.Cryptography;
using Lepton.Api;
using Lepton.Api.Guarding;
using Lepton.Api.SignIn;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Door;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Regions.SignIn;
using Lepton.Server;
using Microsoft.AspNetCore.Http;

namespace Lepton.Regions.Serving;

/// <summary>Judges the callers of services by the keys of the fleet, and signs browsers in at their hosts.</summary>
internal sealed class DoorKeys(
    RegionConfiguration region,
    KeyBook keys,
    OwnerKey owner,
    IMachineKey own,
    Sessions sessions,
    ISignInNotes notes,
    IssuerTokens? issuer = null) : IDoorKeys
{
    public const string SignInPath = "/sign-in/service";

    /// <summary>Between machines the certificate says who calls.</summary>
    public string? OwnToken => region.Public is null ? own.Token : null;

    public async ValueTask<ApiKey> Find(string token, CancellationToken cancel)
    {
        try
        {
            if (issuer is not null && IssuerTokens.IsOne(token)) return (await issuer.Find(token)).Key;
            return owner.Find(token)?.Key ?? await keys.FindAny(token, cancel);
        }
        catch (LeptonException refused)
        {
            throw new DoorRefusal(refused.Problem.Status, refused.Code, refused.Message, refused.Problem.Hint);
        }
    }

    public Uri SignInFor(string page, bool isHttps)
    {
        var dashboard = isHttps ? DoorServices.PublicAddressOf(region)! : new($"http://127.0.0.1:{region.Http.Port}");
        return new Uri(dashboard, $"{SignInPath}?to={Uri.EscapeDataString(page)}");
    }

    public Task<string?> TakeTicket(string ticket) => notes.Take(NoteOf(ticket));

    /// <summary>Sends a browser that has signed in here back to the page of a service, with a ticket.</summary>
    public async Task GiveTicket(HttpContext http, ApiKey shown)
    {
        var isPage = Uri.TryCreate(http.Request.Query["to"], UriKind.Absolute, out var page);
        var domain = page switch
        {
            { Scheme: "https", IsDefaultPort: true } => region.Services?.Domain,
            { Scheme: "https" } when page.Port == region.Public?.Port => region.Services?.Domain,
            { Scheme: "http" } when page.Port == region.Http.Port && !http.Request.IsHttps =>
                ServiceAddress.LocalDomain,
            _ => null,
        };
        if (!isPage || ServiceAddress.OfHost(page!.Host, domain) is not { Team.Value.Length: > 0 } service)
        {
            throw LeptonException.Of(ProblemCodes.BadParameter, "to is not the address of a service of this region.");
        }

        var token = await sessions.BeginFor(service, shown, http.RequestAborted);
        var ticket = RandomNumberGenerator.GetHexString(64, lowercase: true);
        if (!await notes.Add(NoteOf(ticket), token, from: null))
        {
            throw LeptonException.Of(ProblemCodes.Busy, "Too many sign-ins are under way.", "Try again in a minute.");
        }

        http.Response.Headers.CacheControl = "no-store";
        var to = Uri.EscapeDataString(page.PathAndQuery);
        http.Response.Redirect($"{page.Scheme}://{page.Authority}{BrowserSignIn.Path}?ticket={ticket}&to={to}");
    }

    private static string NoteOf(string ticket) => $"service/{ticket}";
}
