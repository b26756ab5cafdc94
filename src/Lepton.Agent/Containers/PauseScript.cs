using Lepton.Agent.Keeping;

namespace Lepton.Agent.Containers;

/// <summary>
/// The script in an attempt's folder that pauses its container, for agent, keeper and guard alike. Its argument is the
/// process group of the engine's client.
/// </summary>
/// <remarks>
/// A container that is still being made gets a few tries. One that cannot be paused is removed, because it must not
/// compute without a lease. Rootless engines on cgroups v1 cannot pause.
/// </remarks>
internal static class PauseScript
{
    public const string Name = "pause";

    /// <param name="engine">The engine's program, quoted for a shell.</param>
    /// <param name="container">The container's name, quoted for a shell.</param>
    public static string Of(string engine, string container) => $$$"""
        exec </dev/null >/dev/null 2>&1
        folder=${0%/*}
        for try in 1 2 3; do
            [ $try = 1 ] || sleep 1
            if ! {{{engine}}} pause {{{container}}}; then
                state=$({{{engine}}} inspect --type container --format '{{.State.Status}}' {{{container}}})
                case $state in paused | exited | stopped) ;; *) continue ;; esac
            fi
            exec true >>"$folder/{{{PauseMark.Name}}}"
        done
        echo lapsed >"$folder/lease"
        kill -KILL "-$1"
        exec /bin/sh "$folder/kill"

        """;
}
