using Lepton.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Hosting.Webhooks;

/// <summary>Adds the caller of webhooks to a silo.</summary>
public static class WebhookServices
{
    public static IServiceCollection AddLeptonWebhooks(
        this IServiceCollection services, IReadOnlyList<WebhookEntry> listed) =>
        services.AddSingleton<IWebhookCaller>(
            provider => ActivatorUtilities.CreateInstance<WebhookCaller>(provider, listed));
}
