using Lepton.Agent.Keeping;

namespace Lepton.Agent.Containers;

/// <summary>
/// The script in an attempt's folder that pauses its container, for agent, keeper and guard alike. Its argument is the
/// process group of the engine's client.
/// </summary>
/// <remarks>
/// SIGSTOP comes first, because the engine may be slow. The engine's pause follows, as it also holds processes that
/// this machine does not show. Only one such request is under way, and it is never abandoned: a late pause must still
/// set the mark. A container that neither holds is removed, because it must not compute without a lease.
/// </remarks>
internal static class PauseScript
{
    /// <param name="engine">The engine's program, quoted for a shell.</param>
    /// <param name="container">The container's name, quoted for a shell.</param>
    public static string Of(string engine, string container) => $$$"""
        exec </dev/null >/dev/null 2>&1
        folder=${0%/*}
        held=
        mark() { true >>"$folder/{{{PauseMark.Name}}}"; }
        hold() {
            [ -z "$held" ] || return 0
            /bin/sh "$folder/{{{SignalScript.Name}}}" STOP || return 1
            held=1
            mark || :
        }
        ask() {
            for try in 1 2 3; do
                [ $try = 1 ] || sleep 1
                if ! {{{engine}}} pause {{{container}}}; then
                    state=$({{{engine}}} inspect --type container --format '{{.State.Status}}' {{{container}}})
                    case $state in paused | exited | stopped) ;; *) [ -z "$held" ] && continue || return 1 ;; esac
                fi
                mark
                return 0
            done
            return 1
        }
        clock() { IFS=. read -r now rest </proc/uptime; }
        clock
        late=$((now + 15))
        hold
        exec 9<"$0"
        flock -n 9 || [ $? != 1 ] || exit 0
        ask &
        asked=$!
        exec 9<&-
        while kill -0 $asked && clock && [ "$now" -lt $late ]; do
            sleep 0.2 || sleep 1
            hold
        done
        if ! kill -0 $asked && wait $asked || hold; then exit 0; fi
        echo lapsed >"$folder/lease"
        kill -KILL "-$1"
        exec /bin/sh "$folder/kill"

        """;
}
