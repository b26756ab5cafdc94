using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>Gangs with a real Open MPI, and gangs with roles, in containers.</summary>
[LongTier]
public sealed class ImageGangTests
{
    private const string Region = "us-east";

    [Theory]
    [InlineData("podman")]
    [InlineData("apptainer")]
    public async Task Gangs_with_MPI_and_with_roles_run_in_containers(string engine)
    {
        Assert.SkipWhen(ApptainerImage.Missing is not null, ApptainerImage.Missing ?? "");
        await using var fleet = new SiloFleet(Region);
        await PodmanImage.MadeOrSkip(fleet.Home);
        using var registry = new TinyRegistry(fleet.Home);
        var files = await MpiImage.Files(fleet.Home);
        if (engine == "podman") await MpiImage.Import(files);
        var image = engine == "podman"
            ? MpiImage.Name
            : await registry.Publish("mpi", files, new { Env = new[] { MpiImage.Path } });
        fleet.StartSilo(Region);
        await fleet.Eventually("the silo to answer", Region, async c => (await c.GetVersionAsync()).Region == Region);
        fleet.StartAgent(Region, "n01", ["--devices", "none", "--containers", engine]);
        await fleet.Eventually("the node", Region, async c =>
            (await c.ListNodesAsync(new NodeFilter())).Items is [{ State: "Ready" }]);
        async Task<CommandResult> Lepton(params string[] words) =>
            await CommandResult.Of(["dotnet", Programs.Cli, "--server", $"{fleet.Server(Region)}", .. words]);

        await MpiImage.RunGangs(image, fleet.Home, async words => (await Lepton(words)).OrThrow());

        var isolated = await Lepton(
            "run", "--no-files", "--image", image, "--set", "resources.isolation=[container]", "-d", "--", "true");
        Assert.True(isolated.Exit == 0 == (engine == "podman"), isolated.Output + isolated.Error);
        if (engine == "apptainer") Assert.Contains("apptainer", isolated.Error, StringComparison.Ordinal);
    }
}
