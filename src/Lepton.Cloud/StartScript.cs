using System.Globalization;

namespace Lepton.Cloud;

/// <summary>Writes the user data of a machine: a shell script in which every value is quoted.</summary>
internal static class StartScript
{
    /// <summary>An image may have an agent of 0.2.0, which needs the unit's own cgroup delegated.</summary>
    private static readonly string s_service = $"""
        set -- {string.Join(' ', UnitSettings().Select(setting => $"-p {Quoted(setting)}"))}
        if [ "$(systemd-run --version | sed -n '1s/^systemd \([0-9]*\).*/\1/p')" -ge 254 ]; then
          set -- "$@" -p Delegate=yes -p DelegateSubgroup=lepton-agent
        fi
        exec systemd-run --unit lepton-agent "$@" --
        """;

    public static string Of(string name, string invitation, IEnumerable<string> arguments, AgentImage image)
    {
        var state = $"{image.Folder.TrimEnd('/')}/{name}";
        var file = $"{state}.invitation";
        List<string> words = [.. image.Command.Skip(1), "--join-file", file, "--state", state, .. arguments];
        if (image.PowerOffAfter > TimeSpan.Zero)
        {
            var seconds = Math.Ceiling(image.PowerOffAfter.TotalSeconds).ToString(CultureInfo.InvariantCulture);
            words.AddRange("--power-off-seconds", seconds, "--power-off-command", image.PowerOff);
        }

        // systemd expands variables in a unit's arguments, and reads two dollar signs as one.
        var line = words.Select(word => image.IsService ? word.Replace("$", "$$", StringComparison.Ordinal) : word);

        // The shell's own printf writes the invitation, so no process has it among its arguments.
        return $"""
            #!/bin/sh
            set -eu
            mkdir -p {Quoted(image.Folder)}
            {image.Download?.ToShell(image) ?? $"agent={Quoted(image.Command[0])}"}
            (umask 077 && printf '%s\n' {Quoted(invitation)} >{Quoted(file)})
            {(image.IsService ? s_service : "exec")} "$agent" {string.Join(' ', line.Select(Quoted))}

            """;
    }

    /// <summary>Reads the settings of the example unit for agents.</summary>
    private static IEnumerable<string> UnitSettings()
    {
        var assembly = typeof(StartScript).Assembly;
        using var unit = new StreamReader(assembly.GetManifestResourceStream("lepton-agent.service")!);
        return unit.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries).Where(line =>
            line.Split('=') is [not (['#', ..] or "Description" or "ExecStart" or "WantedBy"), _, ..]);
    }

    public static string Quoted(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
