using System.Diagnostics;
using System.Formats.Tar;
using System.Net;
using Lepton.Client;
using Lepton.Identity;
using Lepton.Regions.Releases;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests;

/// <summary>A region gives Lepton to new nodes. Its release here is a script that echoes its arguments.</summary>
[IntegrationTier]
public sealed class NodeInstallerTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-installer-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Every_installation_of_a_release_gives_the_same_archive_of_its_own_files()
    {
        var (one, other) = (_folder.CreateSubdirectory("one").FullName, _folder.CreateSubdirectory("other").FullName);
        Assert.Null(NodeArchive.OfInstallation(one));
        foreach (var root in new[] { one, other })
        {
            await File.WriteAllTextAsync($"{root}/node-files.txt", "lepton\n");
            await File.WriteAllTextAsync($"{root}/lepton", "program");
            await File.WriteAllTextAsync($"{root}/region.yaml", root);
        }

        File.SetLastWriteTimeUtc($"{other}/lepton", DateTime.UnixEpoch);
        var archive = NodeArchive.OfInstallation(one)!;
        Assert.Equal(await archive.ComputeHash(), await NodeArchive.OfInstallation(other)!.ComputeHash());
        using var bytes = new MemoryStream();
        await archive.WriteTo(bytes, CancellationToken.None);
        using var tar = new TarReader(new MemoryStream(bytes.ToArray()));
        Assert.Equal("lepton/lepton", tar.GetNextEntry()!.Name);
        Assert.Null(tar.GetNextEntry());
    }

    [Fact]
    public async Task Only_the_ticket_of_a_valid_invitation_for_a_node_downloads()
    {
        await using var door = await HttpsDoor.Start(hasSignIn: true);
        await File.WriteAllTextAsync(ArchiveOf(door, "linux-arm64"), "archive");
        var ticket = door.Invite(MachineRole.Node, "n01").Ticket;
        var ofRegion = door.Invite(MachineRole.Region, "eu-west").Ticket;
        var expired = door.Services.GetRequiredService<Registrar>()
            .Invite(MachineRole.Node, null, -TimeSpan.FromHours(1));
        using var http = door.AsNobody();

        Assert.Equal("archive", await http.GetStringAsync($"machines/release/{ticket}/linux-arm64"));
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync($"machines/release/{ticket}/linux-x64")).StatusCode);
        foreach (var wrong in new[] { ticket[..4], ofRegion, expired.Invitation.Ticket })
        {
            using var answer = await http.GetAsync($"machines/release/{wrong}/linux-arm64");
            Assert.Equal(HttpStatusCode.Gone, answer.StatusCode);
        }
    }

    [Fact]
    public async Task The_line_installs_only_what_the_region_had_when_it_invited()
    {
        await using var door = await HttpsDoor.Start(hasSignIn: false);
        using var http = door.WithoutTls();
        async Task<string?> Line() =>
            (await new HttpLepton(http).InviteAsync(new InvitationRequest("node"))).InstallCommand;
        var own = NodeInstaller.OwnPlatform;
        var archive = ArchiveOf(door, own);
        Assert.Null(await Line());

        await Pack(ArchiveOf(door, own == "linux-x64" ? "linux-arm64" : "linux-x64"), "foreign");
        var early = await Line();
        Assert.Contains($"no release for {own}", await Shell(early, exit: 2));

        await Pack(archive, "first");
        Assert.Contains("expired or changed", await Shell(early, exit: 2));
        var line = await Line();
        Assert.Matches(@"first node join https://\S+#node\S+ --name a  b", await Shell($"{line} --name 'a  b'"));
        Assert.DoesNotContain("Downloading", await Shell(line));

        // The region does not notice a change that keeps the file's size and time, but the machine does.
        await Pack(archive, "damaged");
        (line, var written) = (await Line(), File.GetLastWriteTimeUtc(archive));
        await File.WriteAllBytesAsync(archive, new byte[new FileInfo(archive).Length]);
        File.SetLastWriteTimeUtc(archive, written);
        Assert.Contains("wrong hash", await Shell(line, exit: 2));
        Assert.Equal("lepton\nfirst\n", await Shell("ls opt; opt/lepton/lepton"));

        await Pack(archive, "second");
        line = await Line();
        Assert.Contains("second node join", await Shell(line));
        Assert.Contains("Using the Lepton", await Shell($"rm opt/lepton/.archive-sha256; {line}"));
        Assert.Contains("holds other files", await Shell($"mv opt/lepton/lepton opt/lepton/mine; {line}", exit: 2));
    }

    private static string ArchiveOf(HttpsDoor door, string platform) => Path.Combine(
        Directory.CreateDirectory(Path.Combine(door.DataFolder, "releases")).FullName,
        $"lepton-{NodeInstaller.Version}-{platform}.tar.gz");

    private Task<string> Pack(string archive, string word) => Shell($"""
        mkdir -p release && printf '#!/bin/sh\necho {word} "$@"\n' >release/lepton && chmod +x release/lepton
        tar -czf '{archive}' release
        """);

    private async Task<string> Shell(string? command, int exit = 0)
    {
        Assert.NotNull(command);
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", $"exec 2>&1; {command}"])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardOutput = true,
            Environment = { ["LEPTON_INSTALL_DIR"] = $"{_folder.FullName}/opt/lepton", ["no_proxy"] = "127.0.0.1" },
        })!;
        var said = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        Assert.True(shell.ExitCode == exit, said);
        return said;
    }
}
