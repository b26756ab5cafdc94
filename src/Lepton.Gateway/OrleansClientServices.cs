using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Client;

/// <summary>Lepton among the services of a program near a region.</summary>
public static class OrleansClientServices
{
    /// <summary>An <see cref="ILepton"/> that speaks to the grains of a region, and through it to all.</summary>
    /// <param name="region">For example <c>us-east</c>.</param>
    /// <param name="gateway">Its Orleans gateway: <c>127.0.0.1:30001</c>.</param>
    public static IServiceCollection AddLeptonClient(this IServiceCollection services, string region, string gateway) =>
        services.AddSingleton<ILepton>(_ => new OrleansLepton(region, gateway));

    /// <summary>The same where callers sign in: the program may do what its key gives.</summary>
    /// <param name="key">
    /// An API key, as <c>lepton key create</c> shows it. With an admin's the calls go to the grains, with others to the
    /// region's REST API.
    /// </param>
    public static IServiceCollection AddLeptonClient(
        this IServiceCollection services, string region, string gateway, string key) =>
        services.AddSingleton<ILepton>(_ => new OrleansLepton(region, gateway, key));

    /// <summary>The same from another machine of the region's private network, by TLS.</summary>
    /// <param name="gateway">The region's <c>privateAddress</c> and gateway port: <c>10.0.0.11:30001</c>.</param>
    /// <param name="authority">A copy of <c>identity/authority.pem</c> of the first region.</param>
    public static IServiceCollection AddLeptonClient(
        this IServiceCollection services, string region, string gateway, string key, string authority) =>
        services.AddSingleton<ILepton>(_ => new OrleansLepton(region, gateway, key) { Authority = authority });
}
