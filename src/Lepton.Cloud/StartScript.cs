using System.Globalization;

namespace Lepton.Cloud;

/// <summary>Writes the user data of a machine: a shell script in which every value is quoted.</summary>
internal static class StartScript
{
    private const string WithDocker =
        "if timeout 60 docker version >/dev/null 2>&1; then engine='--containers docker'; fi";

    private static readonly string s_service = $"""
        set -- {string.Join(' ', UnitSettings().Select(setting => $"-p {Quoted(setting)}"))}
        exec systemd-run --unit lepton-agent "$@" --
        """;

    public static string Of(string name, string invitation, IEnumerable<string> arguments, AgentImage image)
    {
        var state = $"{image.Folder.TrimEnd('/')}/{name}";
        var file = $"{state}.invitation";
        List<string> words = [.. arguments];
        if (image.PowerOffAfter > TimeSpan.Zero)
        {
            var seconds = Math.Ceiling(image.PowerOffAfter.TotalSeconds).ToString(CultureInfo.InvariantCulture);
            words.AddRange("--power-off-seconds", seconds, "--power-off-command", image.PowerOff);
        }

        string[] line =
        [
            .. image.Command.Skip(1).Concat(["--join-file", file, "--state"]).Select(Argument), "\"$state\"",
            .. words.Select(Argument), "$engine",
        ];

        // The shell's own printf writes the invitation, so no process has it among its arguments.
        return $"""
            #!/bin/sh
            set -eu
            mkdir -p {Quoted(image.Folder)}
            {image.Download?.ToShell(image) ?? $"agent={Quoted(image.Command[0])}"}
            (umask 077 && printf '%s\n' {Quoted(invitation)} >{Quoted(file)})
            state={Argument(state)} engine=
            {(image is { IsService: true, LocalDisk: { } disk } ? OnLocalDisk(disk, Argument($"{disk}/{name}")) : "")}
            {(image.IsService && !image.Command.Any(NamesEngine) ? WithDocker : "")}
            {(image.IsService ? s_service : "exec")} "$agent" {string.Join(' ', line)}

            """;

        // systemd expands variables in a unit's arguments, and reads two dollar signs as one.
        string Argument(string word) =>
            Quoted(image.IsService ? word.Replace("$", "$$", StringComparison.Ordinal) : word);
    }

    private static bool NamesEngine(string word) => word.Split('=')[0] == "--containers";

    /// <summary>A Deep Learning AMI mounts the disks by a unit, which may still be running.</summary>
    private static string OnLocalDisk(string disk, string state) => $"""
        mountpoint -q {Quoted(disk)} || timeout 120 systemctl start dlami-nvme.service 2>/dev/null || :
        if mountpoint -q {Quoted(disk)}; then state={state}; fi
        """;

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
