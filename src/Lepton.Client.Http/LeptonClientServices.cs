using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Client;

/// <summary>Lepton among the services of a program.</summary>
public static class LeptonClientServices
{
    /// <summary>An <see cref="ILepton"/> that speaks to the REST API of a region, and through it to all.</summary>
    /// <param name="server">For example <c>http://127.0.0.1:8080</c>.</param>
    public static IServiceCollection AddLeptonClient(this IServiceCollection services, Uri server) =>
        services.AddSingleton<ILepton>(provider => New(provider, server, null));

    /// <summary>The same, signed in.</summary>
    /// <param name="server">For example <c>https://lepton.example</c>.</param>
    /// <param name="token">An API key, as <c>lepton key create</c> shows it.</param>
    public static IServiceCollection AddLeptonClient(this IServiceCollection services, Uri server, string token) =>
        services.AddSingleton<ILepton>(provider => New(provider, server, token));

    private static HttpLepton New(IServiceProvider provider, Uri server, string? token) =>
        new(HttpLepton.NewHttpClient(server), provider.GetService<TimeProvider>())
        {
            Token = token,
            FailsOver = true,
            UploadClient = HttpLepton.NewHttpClient(server, HttpLepton.UploadTimeout),
        };
}
