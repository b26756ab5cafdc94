using Lepton.Cloud;
using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>How the user data of a pool's machines starts their agent.</summary>
public sealed record PoolAgentEntry
{
    public string Program { get; init; } = "/opt/lepton/agent/Lepton.Agent";

    /// <summary>Further options of the agent, such as <c>--containers docker</c>.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>What a machine without <see cref="Program"/> downloads. Other platforms ask the region.</summary>
    public IReadOnlyList<AgentArchiveEntry> Download { get; init; } = [];

    /// <summary>The agent's state lies below it, under the machine's name.</summary>
    public string Folder { get; init; } = "/var/lib/lepton";

    /// <summary>The agent runs as a unit of systemd; false: the user data ends by becoming the agent.</summary>
    public bool Systemd { get; init; } = true;

    /// <summary>The program that an idle agent runs when it has lost its region.</summary>
    public string PowerOff { get; init; } = "poweroff";

    /// <summary>How long the agent waits for its region. Default 30 min; 1 min to 7 days, or 0 for ever.</summary>
    public TimeSpan PowerOffAfter { get; init; } = TimeSpan.FromMinutes(30);

    internal static PoolAgentEntry Read(SettingsMap map)
    {
        var usual = new PoolAgentEntry();
        var entry = new PoolAgentEntry
        {
            Program = map.Text("program") ?? usual.Program,
            Arguments = map.Texts("arguments") ?? [],
            Download = map.Map("download") is { } archives ? AgentArchiveEntry.Read(archives) : usual.Download,
            Folder = map.Text("folder") ?? usual.Folder,
            Systemd = map.Flag("systemd") ?? usual.Systemd,
            PowerOff = map.Text("powerOff") ?? usual.PowerOff,
            PowerOffAfter = map.Time("powerOffAfter") ?? usual.PowerOffAfter,
        };
        map.Done();
        return entry;
    }

    internal void Check(string at, RegionConfigurationValidator.Found errors)
    {
        foreach (var (name, program) in new[] { ("program", Program), ("powerOff", PowerOff) })
        {
            errors.Check(program is [not '-', ..], $"{at}.{name}", program, "a program");
        }

        foreach (var archive in Download) archive.Check($"{at}.download", errors);
        errors.Check(Folder.StartsWith('/'), $"{at}.folder", Folder, "an absolute path");
        if (PowerOffAfter == TimeSpan.Zero) return;
        errors.Range(PowerOffAfter, TimeSpan.FromMinutes(1), TimeSpan.FromDays(7), $"{at}.powerOffAfter");
    }

    internal AgentImage ToImage() => new([Program, .. Arguments], Folder, Systemd, PowerOff, PowerOffAfter);
}
