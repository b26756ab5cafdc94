using System.Text.Json;

namespace Lepton.Agent.Containers;

/// <summary>What an engine says of itself, as far as it decides how its containers are asked for.</summary>
/// <param name="IsRootless">Docker's daemon runs as a user: this one is root in its containers.</param>
/// <param name="WhyNot">Why no container of it could be used here, with the remedy; null: nothing is against it.</param>
internal sealed record EngineFacts(bool IsRootless, string? WhyNot)
{
    private static readonly string[] s_limits = ["cpu", "memory"];

    /// <summary>Arguments that make the engine say it.</summary>
    public static IReadOnlyList<string> Question(EngineKind kind) =>
        ["info", "--format", kind == EngineKind.Docker ? "{{json .SecurityOptions}}" : "json"];

    public static EngineFacts Of(EngineKind kind, string said) => kind == EngineKind.Docker ? OfDocker(said) : OfPodman(said);

    private static EngineFacts OfDocker(string said)
    {
        var remaps = said.Contains("name=userns", StringComparison.Ordinal);
        return new EngineFacts(said.Contains("name=rootless", StringComparison.Ordinal), !remaps ? null
            : "docker gives its containers other users than this machine has (userns-remap), and none of these may "
              + "write to the folders of a task. Leave userns-remap out of its daemon.json, or use podman");
    }

    /// <summary>Each container is limited, and Podman refuses a limit for which it was given no controller. On version 1 of control groups it tells no list of use.</summary>
    private static EngineFacts OfPodman(string said)
    {
        try
        {
            using var facts = JsonDocument.Parse(said);
            if (!facts.RootElement.TryGetProperty("host", out var host)
                || !host.TryGetProperty("cgroupVersion", out var version) || version.GetString() != "v2"
                || !host.TryGetProperty("cgroupControllers", out var list) || list.ValueKind is not (JsonValueKind.Array or JsonValueKind.Null))
                return new EngineFacts(false, null);
            var controllers = list.ValueKind == JsonValueKind.Null ? [] : list.EnumerateArray().Select(c => c.GetString()).ToList();
            return new EngineFacts(false, Array.Find(s_limits, l => !controllers.Contains(l)) is not { } missing ? null
                : $"podman was given no control over '{missing}' for this user and refuses every container with a "
                  + "limit. Set Delegate=cpu memory pids for user@.service of systemd and log in again");
        }
        catch (JsonException)
        {
            return new EngineFacts(false, null);
        }
    }
}
