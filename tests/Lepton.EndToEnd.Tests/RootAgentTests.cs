using Lepton.EndToEnd.Tests.Sessions;

namespace Lepton.EndToEnd.Tests;

/// <summary>A root agent beside its silo, as the example unit starts it.</summary>
[IntegrationTier]
public sealed class RootAgentTests
{
    private const string Region = "us-east";

    [Fact]
    public async Task It_runs_nothing_new_as_root_once_its_region_has_sign_in()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can switch users.");
        await using var fleet = new SiloFleet(Region);
        var (data, path) = (Path.Combine(fleet.Home, Region), ("PATH", Laptop.SystemPath));
        var shell = new Laptop(Path.Combine(fleet.Home, "owner"));
        var settings = $"export LEPTON_SERVER={fleet.Server(Region)}";
        fleet.StartSilo(Region);
        fleet.StartAgent(Region, "n01", [], path);
        await Until("lepton nodes | grep Ready");
        var earlier = (await shell.Run($"{settings}; lepton run -dq --no-files 'id -u; exec sleep 3600'")).Trim();
        await Until($"lepton logs {earlier} | grep -x 0");

        Programs.Signal(fleet.Silo(Region).Id, Programs.SigTerm);
        await fleet.Exit(fleet.Silo(Region));
        await File.AppendAllTextAsync(fleet.FileOf(Region), "signIn: {required: true}\n");
        fleet.StartSilo(Region);
        settings = $"export LEPTON_DATA={data}";
        await Until("lepton nodes -o wide | grep 'own users'");

        var probe = $"touch $LEPTON_CACHE_DIR/mine && test ! -r {data}/owner-key.json && id -u";
        Assert.Matches(@"^7\d{4}\n$", await shell.Run($"{settings}; lepton run -q --no-files '{probe}'"));
        await shell.IsRefused($"{settings}; lepton exec {earlier} -- id", "runs as root");

        // An agent whose tasks could not reach their folders as other users takes none.
        await shell.Run($"chmod 700 {fleet.Home}");
        fleet.StartAgent(Region, "n02", [], path);
        await Until("lepton nodes -o json | grep 'runs no task as root'");

        Task Until(string command) =>
            fleet.Eventually(command, Region, async _ => (await shell.Try($"{settings}; {command}")).Exit == 0);
    }
}
