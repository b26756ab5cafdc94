using Lepton.Agent.Processes;

namespace Lepton.Agent.Containers;

/// <summary>
/// Podman asks for more open files and processes than a root without <c>CAP_SYS_RESOURCE</c> may grant, and then
/// starts no container at all.
/// </summary>
internal static class PodmanLimits
{
    private const string Remedy =
        "podman asks for more open files or processes than this machine allows, and starts no container. "
        + "Set default_ulimits = [\"nofile=4096:4096\", \"nproc=4096:4096\"] under [containers] in containers.conf, "
        + "or in a file that CONTAINERS_CONF names, and restart this agent";

    /// <summary>The fault and its remedy; null: the limits are no obstacle.</summary>
    /// <remarks>The probe needs no image: the runtime sets the limits before it looks for the program.</remarks>
    public static async Task<string?> WhyNot(string podman, TimeSpan limit, CancellationToken cancel)
    {
        var empty = Directory.CreateTempSubdirectory("lepton-podman-probe-");
        try
        {
            string[] probe = ["run", "--rm", "--network", "none", "--rootfs", empty.FullName, "/none"];
            var tried = await EngineCall.Run(podman, probe, limit, cancel);
            return tried.Error.Contains("rlimit", StringComparison.Ordinal) ? Remedy : null;
        }
        finally
        {
            try
            {
                empty.Delete(recursive: true);
            }
            catch (Exception kept) when (kept is IOException or UnauthorizedAccessException)
            {
                // Podman may have made folders there under another user. They hold nothing.
            }
        }
    }
}
