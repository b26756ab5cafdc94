using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Regions.Space;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Who stores how much, and whom a full disk holds, in a fleet with teams.</summary>
[IntegrationTier]
[Collection(SignedInFleet.Name)]
public sealed class StorageTests(SignedInFleet fleet)
{
    private const string West = SignedInFleet.West;

    private const string Spec =
        """{"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "stores", "run": {"handler": "noop"}}""";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_team_sees_only_itself_and_the_one_that_stores_most_is_held_until_space_is_free()
    {
        var (big, small) = (await Store("hoarders", 900_000), await Store("thrifty", 1_000));
        var (all, files) = (fleet.As((await fleet.Key("operator")).Token), Service<RegionFiles>());
        try
        {
            files.ReadDisk = _ => DiskMarks.Of(29 << 20, 200 << 20);
            await SignedInFleet.Eventually("the hold", async () => await Held(all) is ["hoarders"]);

            var own = await small.GetStorageAsync(cancel: Cancel);
            Assert.Equal([("thrifty", 1_000L)], own.Teams.Select(use => (use.Team, use.LogBytes)));
            Assert.Equal(["thrifty", "thrifty"], own.Users.Concat(own.Jobs).Select(use => use.Team));
            Assert.Equal((2, null), (own.Regions.Length, own.Missing));
            Assert.Empty(await Held(small));
            Assert.Equal(["hoarders"], await Held(big));
            Assert.Empty((await small.GetStorageAsync(SignedInFleet.East, cancel: Cancel)).Teams);
            var said = (await small.GetRegionAsync(West, Cancel)).DiskFull;
            Assert.Contains("the team that stores most until 6 MiB more is free", said, StringComparison.Ordinal);
        }
        finally
        {
            files.ReadDisk = DiskMarks.Read;
            await SignedInFleet.Eventually("the end of the hold", async () => await Held(all) is []);
        }
    }

    [Fact]
    public async Task A_silent_region_is_named()
    {
        var viewer = fleet.As((await fleet.Key("viewer")).Token);
        await fleet.Stop(West);
        try
        {
            Assert.Equal(West, Assert.Single((await viewer.GetStorageAsync(cancel: Cancel)).Missing!.Value).Region);
        }
        finally
        {
            await fleet.Start(West);
            await SignedInFleet.Eventually("its return", async () =>
                (await viewer.GetStorageAsync(cancel: Cancel)) is { Missing: null, Regions.Length: 2 });
        }
    }

    private static async Task<string[]> Held(ILepton caller) =>
        [.. (await caller.GetStorageAsync(West, cancel: Cancel)).Regions.SelectMany(disk => disk.HeldTeams)];

    private T Service<T>()
        where T : notnull => fleet.Services(West).GetRequiredService<T>();

    /// <summary>Gives a team a cancelled job with a log in the west, and returns its client of the east.</summary>
    private async Task<ILepton> Store(string team, int bytes)
    {
        var client = fleet.As((await fleet.Key("submitter", team)).Token);
        var job = (await client.SubmitAsync(Spec, new SubmitOptions($"{West}/{team}"), Cancel)).Job;
        await client.CancelJobAsync(job, new CancelOptions(), Cancel);
        Assert.True(JobId.TryParse(job, out var id));
        await Service<ILogStore>().Append(new(new(id, 0), 1), 0, new byte[bytes], Cancel);
        return client;
    }
}
