using Lepton.Model;

namespace Lepton.Door;

/// <summary>What the proxy of services needs of its region. No request waits for any of it but a key.</summary>
internal interface IDoorRegion
{
    RegionId Self { get; }

    /// <summary>The domain below which each service has a host of its own; null: there is none.</summary>
    string? Domain { get; }

    /// <summary>Reaches the proxies of other regions, with this region's certificate if it has one.</summary>
    HttpMessageInvoker Peers { get; }

    /// <summary>Returns null for a region that has left the fleet.</summary>
    Uri? AddressOf(RegionId region);

    /// <summary>Says whether the request comes with the certificate of a region of the fleet.</summary>
    bool IsRegion(Microsoft.AspNetCore.Http.HttpContext context);

    Task<IReadOnlyList<ServiceId>> ListServices(CancellationToken cancel);

    Task<Reply> Report(ServiceId service, ReportLoad load, CancellationToken cancel);

    Task<Reply> AskLedger(Message message, CancellationToken cancel);
}

/// <summary>Judges the callers of services. A region without sign-in has none of these.</summary>
internal interface IDoorKeys
{
    /// <exception cref="DoorRefusal">The key does not count.</exception>
    ValueTask<ApiKey> Find(string token, CancellationToken cancel);

    /// <summary>Returns the key that this region shows to the proxies of others.</summary>
    string? OwnToken { get; }

    /// <summary>Returns where a browser signs in, to come back to a page of a service.</summary>
    Uri SignInFor(string page, bool isHttps);

    /// <summary>Returns the key that a ticket stands for, once.</summary>
    Task<string?> TakeTicket(string ticket);
}
