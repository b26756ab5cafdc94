using System.Net;
using Lepton.Identity;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Lepton.Api.Guarding;

/// <summary>Stops a host that listens beyond this machine without authentication, as soon as it has started to listen.</summary>
internal sealed class LoopbackAddresses(IServiceProvider services) : IHostedLifecycleService
{
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        var addresses = services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];
        var isGuarded = services.GetService<Registrar>() is not null;
        foreach (var address in addresses)
        {
            if (IsLoopback(address) || (isGuarded && address.StartsWith("https://", StringComparison.OrdinalIgnoreCase))) continue;
            throw new InvalidOperationException(
                $"The API listens on {address} and has no authentication there. "
                + "Bind it to http://127.0.0.1:8080 (ASPNETCORE_URLS or --urls).");
        }

        return Task.CompletedTask;
    }

    internal static bool IsLoopback(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && (string.Equals(uri.Host, "localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(uri.Host.Trim('[', ']'), out var ip) && IPAddress.IsLoopback(ip)));

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
