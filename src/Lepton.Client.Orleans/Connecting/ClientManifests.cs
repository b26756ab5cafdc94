using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans;
using Orleans.Serialization.Configuration;

namespace Lepton.Client.Connecting;

/// <summary>Gives Lepton's Orleans client the type manifests of Lepton and Orleans, and none of the program.</summary>
/// <remarks>Orleans would refuse to start without the serializers that the program adds for its own types.</remarks>
internal static class ClientManifests
{
    /// <summary>Call this after Orleans has added the manifests that it finds in the process.</summary>
    public static void UseOnlyLeptonManifests(this IServiceCollection services)
    {
        HashSet<Assembly> parts = [];
        AddParts(parts, typeof(ClientManifests).Assembly);
        foreach (var service in services.ToArray())
        {
            if (service.ServiceType == typeof(IConfigureOptions<TypeManifestOptions>)
                && service.ImplementationType is { } manifest
                && !parts.Contains(manifest.Assembly))
            {
                services.Remove(service);
            }
        }
    }

    /// <summary>The generator of Orleans lists the assemblies with manifests that an assembly depends on.</summary>
    private static void AddParts(HashSet<Assembly> parts, Assembly assembly)
    {
        if (!parts.Add(assembly)) return;
        foreach (var part in assembly.GetCustomAttributes<ApplicationPartAttribute>())
        {
            AddParts(parts, Assembly.Load(part.AssemblyName));
        }
    }
}
