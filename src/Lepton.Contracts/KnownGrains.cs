using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Runtime;

namespace Lepton.Contracts;

/// <summary>Keeps a client from believing that its region has no grains.</summary>
/// <remarks>
/// A silo that stops says that there are none. Its next start counts versions from the beginning, so a client that
/// heard this would take every later list for an older one, and never reach a grain again.
/// </remarks>
public static class KnownGrains
{
    public static IServiceCollection RememberGrains(this IServiceCollection services) =>
        services.AddSingleton<IOutgoingGrainCallFilter, NoEmptyList>();

    /// <summary>After a call that fails, a client keeps the list that it has, and asks again.</summary>
    private sealed class NoEmptyList : IOutgoingGrainCallFilter
    {
        public Task Invoke(IOutgoingGrainCallContext context) =>
            context.TargetId.IsSystemTarget() ? Checked(context) : context.Invoke();

        private static async Task Checked(IOutgoingGrainCallContext call)
        {
            await call.Invoke();
            if (call.Result is ClusterManifest { Silos.Count: 0 }
                or ClusterManifestUpdate { SiloManifests.Count: 0 })
            {
                throw new SiloUnavailableException("The silo is starting or stopping: it lists no grains.");
            }
        }
    }
}
