using System.Collections.Immutable;

namespace Lepton.Cloud;

/// <summary>A release archive for one platform, such as <c>linux-x64</c>.</summary>
/// <param name="IsFromRegion">A new machine cannot verify the region's certificate, and trusts the hash.</param>
internal sealed record AgentArchive(string Platform, string Url, string Sha256, bool IsFromRegion);

/// <summary>Where a machine whose image has no agent gets one.</summary>
/// <param name="ReportUrl">The address at the region to which it posts why that has failed.</param>
internal sealed record AgentDownload(ImmutableArray<AgentArchive> Archives, string ReportUrl)
{
    /// <summary>Returns shell code that leaves the agent's program in <c>$agent</c>, or reports and exits.</summary>
    public string ToShell(AgentImage image)
    {
        var cases = Archives.Select(archive => $"  {archive.Platform}) url={StartScript.Quoted(archive.Url)} "
            + $"hash={archive.Sha256.ToLowerInvariant()}{(archive.IsFromRegion ? " trust=--insecure" : "")} ;;");

        // A machine that cannot reach its region may have no pool left that would end it.
        var powerOff = image is { IsService: true, PowerOffAfter.Ticks: > 0 }
            ? FormattableString.Invariant($"systemd-run --on-active={(long)image.PowerOffAfter.TotalSeconds} -- ")
                + $"{StartScript.Quoted(image.PowerOff)} || :"
            : ":";
        return $$"""
            release={{StartScript.Quoted($"{image.Folder.TrimEnd('/')}/release")}}
            fail() {
              printf 'lepton: %s\n' "$*" >&2
              rm -rf "$release"
              curl -fgsS --insecure --retry 5 --max-time 30 --data-raw "$*" {{StartScript.Quoted(ReportUrl)}} ||
                {{powerOff}}
              exit 2
            }
            agent={{StartScript.Quoted(image.Command[0])}}
            if ! command -v "$agent" >/dev/null; then
              platform=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/') trust=--location
              case $platform in
            {{string.Join('\n', cases)}}
              *) fail "Its image has no $agent. Neither the region nor agent.download has a release for $platform." ;;
              esac
              umask 022
              rm -rf "$release" && mkdir -p "$release"
              said=$(curl -fgsS $trust --retry 5 --retry-connrefused --speed-time 60 -o "$release/archive" "$url" \
                2>&1) || fail "The download of the agent failed: $(echo "$said" | tail -n 1)"
              found=$(sha256sum <"$release/archive" | cut -c 1-64)
              [ "$found" = "$hash" ] || fail "The download of the agent has the SHA-256 $found, and not $hash."
              said=$(cd "$release" && { tar -xof archive --strip-components=1 && rm archive &&
                ./lepton version --client; } 2>&1) || fail "The release does not run on it: $(echo "$said" | tail -n 1)"
              agent=$release/local/agent/Lepton.Agent
            fi
            """;
    }
}
