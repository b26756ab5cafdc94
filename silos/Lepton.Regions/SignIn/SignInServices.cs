using Lepton.Api;
using Lepton.Api.Guarding;
using Lepton.Api.SignIn;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Regions.SignIn;

/// <summary>What a region has beside the rest where callers sign in.</summary>
internal static class SignInServices
{
    public static IServiceCollection AddSignIn(this IServiceCollection services, RegionConfiguration configuration)
    {
        services.AddSingleton(OwnerKey.Leave(configuration, TimeProvider.System));
        services.AddSingleton<RegionKey>();
        services.AddSingleton<IMachineKey>(provider => provider.GetRequiredService<RegionKey>());
        services.AddSingleton(provider => new KeyBook(
            configuration.Id, provider.GetRequiredService<IRegionGateway>(), provider.GetRequiredService<TimeProvider>()));
        services.AddHostedService<KeyKeeper>();
        services.AddSingleton<AuditLog>();
        services.AddSingleton<IAuditLog>(provider => provider.GetRequiredService<AuditLog>());
        services.AddHostedService(provider => provider.GetRequiredService<AuditLog>());
        services.AddSingleton<AuditCopies>();
        if (!configuration.IsSeatOnly) services.AddHostedService<AuditWatch>();
        services.AddSingleton<MachineNamed>(AuditTrail.IsAbout);
        services.AddSingleton<MachineRefused>(provider => (from, call, why) => provider.GetRequiredService<IAuditLog>()
            .Add(new AuditNote(null, $"{from}", call, why[..Math.Min(why.Length, 300)], 403, ProblemCodes.NotAllowed)));
        services.AddSingleton(configuration.SignIn!);
        services.AddSingleton<Sessions>();
        if (configuration.Cluster is not null) services.AddSingleton<ISignInNotes, SharedSignInNotes>();
        services.AddLeptonSignIn<RegionCallers>();
        return configuration.SignIn!.Issuer is { } issuer ? services.AddIssuer(issuer, configuration) : services;
    }
}
