using System.Diagnostics;
using Lepton.Model;

namespace Lepton.Cloud.Tests;

/// <summary>User data as a shell runs it, with stand-ins for the agent and for systemd.</summary>
public sealed class StartScriptTests : IDisposable
{
    private const string Invitation = "https://127.0.0.1:8443/#node.us-east.gpu-1.secret.fingerprint";
    private const string Odd = "it's $HOME `touch x` $(touch x) \"%n\" \\ ; ü";

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-start's-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_agent_gets_each_value_as_it_is_and_the_invitation_in_a_private_file()
    {
        var image = new AgentImage(["printf", @"%s\n"], _folder, false, "true", TimeSpan.FromMinutes(30));

        var words = await Run(Start(Market.Spot, image).UserData);

        var file = $"{_folder}/gpu-1.invitation";
        Assert.Equal(
            [
                "--join-file", file, "--state", $"{_folder}/gpu-1", "--name", "gpu-1", "--label", "machine-type=big",
                "--label", $"note={Odd}", "--label", "pool=gpu", "--label", "zone=a", "--taint", "gpu=l4:NoSchedule",
                "--teams", "nlp,vision", "--spot", "--spot-notice", "http://127.0.0.1:9/",
                "--power-off-seconds", "1800", "--power-off-command", "true",
            ],
            words);
        Assert.Equal([Invitation], await File.ReadAllLinesAsync(Assert.Single(Directory.GetFiles(_folder))));
        if (OperatingSystem.IsWindows()) return;
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public void A_machine_on_demand_asks_for_no_spot_notice() => Assert.DoesNotContain(
        Start(Market.OnDemand, Orders.Image).Arguments, word => word.StartsWith("--spot", StringComparison.Ordinal));

    [Fact]
    public async Task A_unit_gets_dollar_signs_doubled()
    {
        var image = Orders.Image with { Folder = _folder, IsService = true };
        var words = await Run(StandIns(exit: 1) + Start(Market.OnDemand, image).UserData);

        Assert.Equal(["--", "agent", "--join-file"], words.SkipWhile(word => word != "--").Take(3));
        Assert.Contains($"note={Odd.Replace("$", "$$", StringComparison.Ordinal)}", words);
        Assert.Contains("OOMPolicy=continue", words);
        Assert.Matches("(?m)^After=network-online.target .*docker.service", string.Join('\n', words));
    }

    [Theory]
    [InlineData(0, "--verbose", "/nvme/gpu-1", "docker")]
    [InlineData(0, "--containers=podman", "/nvme/gpu-1", null)]
    [InlineData(1, "--verbose", null, null)]
    public async Task The_local_disks_and_Docker_are_used_where_the_image_has_them(
        int exit, string argument, string? state, string? engine)
    {
        var image = Orders.Image with
        {
            Command = ["agent", argument], Folder = _folder, IsService = true, LocalDisk = "/nvme",
        };

        var words = await Run(StandIns(exit) + Start(Market.OnDemand, image).UserData);

        string? After(string option) => words.SkipWhile(word => word != option).ElementAtOrDefault(1);
        Assert.Equal((state ?? $"{_folder}/gpu-1", engine), (After("--state"), After("--containers")));
    }

    /// <param name="exit">The exit code of docker and systemctl. With 0, the latter mounts the local disks.</param>
    private static string StandIns(int exit) => $$"""
        cat >systemd-run <<'END'
        #!/bin/sh
        printf '%s\n' "$@"
        END
        printf '#!/bin/sh\nexit {{exit}}\n' >docker
        printf '#!/bin/sh\n[ {{exit}} = 0 ] && : >mounted\n' >systemctl
        printf '#!/bin/sh\n[ -e mounted ]\n' >mountpoint
        chmod 700 systemd-run docker systemctl mountpoint || exit 1
        PATH=$PWD:$PATH

        """;

    private static AgentStart Start(Market market, AgentImage image)
    {
        var node = Orders.Type.Node with
        {
            Labels = Orders.Type.Node.Labels.Add("note", Odd),
            Taints = [new("gpu", "l4", TaintEffect.NoSchedule)],
            Teams = [new("nlp"), new("vision")],
        };
        var (offer, type) = (new MachineOffer("gpu", "big", "a", market), new MachineType("big", node, []));
        return AgentStart.For("gpu-1", offer, type, Invitation, image, "http://127.0.0.1:9/");
    }

    private async Task<string[]> Run(string script)
    {
        var start = new ProcessStartInfo("sh", ["-c", script]) { RedirectStandardOutput = true };
        start.WorkingDirectory = _folder;
        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        Assert.Equal(0, shell.ExitCode);
        return output.TrimEnd('\n').Split('\n');
    }
}
