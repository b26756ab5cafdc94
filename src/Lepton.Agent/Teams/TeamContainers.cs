using Lepton.Agent.Attempts;

namespace Lepton.Agent.Teams;

/// <summary>An engine acts as root. These checks keep it from doing more for a team than its user may.</summary>
internal static class TeamContainers
{
    /// <summary>The loader, the C library and the engines read variables that begin like this.</summary>
    private static readonly string[] s_prefixes =
    [
        "_", "BASH", "BUILDAH_", "CGO_", "CNI_", "CONMON", "CONTAINER", "CRUN", "DBUS_", "DOCKER_", "GCONV_", "GLIBC_",
        "LD_", "LISTEN_", "MALLOC_", "NETAVARK_", "NOTIFY_", "NVIDIA_C", "OCICRYPT_", "OPENSSL_", "PODMAN_",
        "REGISTRIES_", "REGISTRY_AUTH", "RES_", "RUNC", "SSL_CERT_", "STORAGE_DRIVER", "STORAGE_OPTS", "XDG_",
    ];

    private static readonly string[] s_names =
    [
        "ENV", "GNUPGHOME", "GODEBUG", "GOTRACEBACK", "HOME", "HOSTALIASES", "LOCALDOMAIN", "LOCPATH", "NLSPATH",
        "PATH", "RESOLV_HOST_CONF", "SHELLOPTS", "SSH_AUTH_SOCK", "TMPDIR", "TZDIR",
    ];

    /// <exception cref="PreparationException">The task asks for more than its team's user may have.</exception>
    public static void Check(Workload workload)
    {
        // Secrets reach the container through the environment of the engine's client.
        if (workload.Secrets.Keys.FirstOrDefault(IsReadByEngine) is { } name)
        {
            throw new PreparationException(
                $"The secret cannot be given to a container as '{name}': the container engine may read that variable "
                + "itself. Choose another name.");
        }
    }

    private static bool IsReadByEngine(string name) => s_names.Contains(name)
        || name.EndsWith("_PROXY", StringComparison.OrdinalIgnoreCase)
        || s_prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
}
