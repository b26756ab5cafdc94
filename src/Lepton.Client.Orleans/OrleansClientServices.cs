using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Lepton.Client;

/// <summary>Lepton among the services of a program near a region.</summary>
public static class OrleansClientServices
{
    private static readonly ClientRegistration<OrleansLeptonOptions> s_clients = new(
        new()
        {
            [nameof(OrleansLeptonOptions.Region)] = (options, text) => options.Region = text.Trim(),
            [nameof(OrleansLeptonOptions.Gateway)] = (options, text) => options.Gateway = text.Trim(),
            [nameof(OrleansLeptonOptions.Token)] = (options, text) => options.Token = text,
            [nameof(OrleansLeptonOptions.Authority)] = (options, text) => options.Authority = text.Trim(),
        },
        Faults,
        (options, log, _) => new OrleansLepton(options.Region!, options.Gateway!, options.Token)
        {
            TokenProvider = options.TokenProvider,
            Authority = options.Authority,
            Logger = log,
        });

    /// <summary>An <see cref="ILepton"/> that connects to the gateway of a region, and through it to all.</summary>
    /// <param name="region">For example <c>us-east</c>.</param>
    /// <param name="gateway">Its Orleans gateway: <c>127.0.0.1:30001</c>.</param>
    public static IServiceCollection AddLeptonClient(this IServiceCollection services, string region, string gateway) =>
        services.AddSingleton<ILepton>(
            provider => new OrleansLepton(region, gateway) { Logger = ClientLog.Of(provider) });

    /// <summary>The same where callers sign in: the program may do what its key gives.</summary>
    /// <param name="key">An API key, as <c>lepton key create</c> shows it.</param>
    public static IServiceCollection AddLeptonClient(
        this IServiceCollection services, string region, string gateway, string key) =>
        services.AddSingleton<ILepton>(
            provider => new OrleansLepton(region, gateway, key) { Logger = ClientLog.Of(provider) });

    /// <summary>The same from another machine of the region's private network, by TLS.</summary>
    /// <param name="gateway">The region's <c>privateAddress</c> and gateway port: <c>10.0.0.11:30001</c>.</param>
    /// <param name="authority">A copy of <c>identity/authority.pem</c> of the first region.</param>
    public static IServiceCollection AddLeptonClient(
        this IServiceCollection services, string region, string gateway, string key, string authority) =>
        services.AddSingleton<ILepton>(
            all => new OrleansLepton(region, gateway, key) { Authority = authority, Logger = ClientLog.Of(all) });

    /// <summary>The same with <see cref="OrleansLeptonOptions"/>, which are validated when the host starts.</summary>
    /// <param name="configuration">A section with the keys <c>Region</c> and <c>Gateway</c>, and others.</param>
    public static OptionsBuilder<OrleansLeptonOptions> AddLeptonOrleansClient(
        this IServiceCollection services, IConfiguration? configuration = null) =>
        s_clients.Add(services, null, configuration);

    /// <summary>The same as a keyed service, for a program that uses several fleets or teams.</summary>
    public static OptionsBuilder<OrleansLeptonOptions> AddKeyedLeptonOrleansClient(
        this IServiceCollection services, string key, IConfiguration? configuration = null) =>
        s_clients.Add(services, key, configuration);

    private static IEnumerable<string> Faults(OrleansLeptonOptions options)
    {
        if (string.IsNullOrEmpty(options.Region)) yield return "Lepton's Region is missing. Name one, such as us-east.";
        if (!$"{options.Gateway}".Split(',').All(IsGateway))
        {
            yield return $"Lepton's Gateway is '{options.Gateway}'. Set it to a host and port such as 127.0.0.1:30001.";
        }

        if (options.Authority is { } file && !File.Exists(file))
        {
            yield return $"Lepton's Authority '{file}' does not exist.";
        }

        if (options is { Token: not null, TokenProvider: not null })
        {
            yield return "Lepton's client has a Token and a TokenProvider. Set only one.";
        }

        static bool IsGateway(string text) =>
            Uri.TryCreate($"tcp://{text.Trim()}", UriKind.Absolute, out var address)
            && address is { Port: > 0, PathAndQuery: "/" };
    }
}
