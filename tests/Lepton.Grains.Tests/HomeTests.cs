using System.Net;
using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Grains.Tests;

/// <summary>A region of several silos: its machines live together at the eldest, and go on at the next one.</summary>
[IntegrationTier]
public sealed class HomeTests
{
    /// <summary>The clock of the machine whose silo began last is behind.</summary>
    [Fact]
    public void The_eldest_silo_is_the_one_that_began_first_whatever_clocks_say()
    {
        var (first, second, third) = (Silo(1, 300), Silo(2, 200), Silo(3, 100));
        ClusterMember[] members =
        [
            new(third, SiloStatus.Active, EldestSilo.Name("us-east at 127.0.0.3:11111", 12)),
            new(second, SiloStatus.Active, EldestSilo.Name("us-east at 127.0.0.2:11111", 9)),
            new(first, SiloStatus.Active, EldestSilo.Name("us-east at 127.0.0.1:11111", 8)),
        ];
        Assert.Equal(first, EldestSilo.Of(members));
        members[2] = new(first, SiloStatus.ShuttingDown, members[2].Name);
        Assert.Equal(second, EldestSilo.Of(members));
        Assert.Null(EldestSilo.Of([]));

        static SiloAddress Silo(int host, int generation) => SiloAddress.New(IPAddress.Parse($"127.0.0.{host}"), 11111, generation);
    }

    [Fact]
    public async Task All_machines_live_at_one_silo_and_begin_at_another_when_it_is_gone()
    {
        await using var region = await RegionCluster.Start(new MemoryRegionStore(), silos: 3);
        await using var agent = new InstantAgent(region.Grains);
        await Runs("A");
        var home = Assert.Single(await HomesOf("A"));

        await region.Silos.KillSiloAsync(region.Silos.Silos.Single(silo => silo.SiloAddress.Equals(home)));

        // For a moment the others may differ about who is the eldest now.
        IReadOnlyList<SiloAddress> homes = [];
        var jobs = 0;
        await RegionCluster.Eventually("the machines of a new job to live at one silo", async () =>
        {
            var key = $"B{jobs++}";
            await Runs(key);
            return (homes = await HomesOf(key)).Count == 1;
        });
        Assert.NotEqual(home, homes[0]);

        async Task Runs(string key)
        {
            var submit = SomeJob.Array(key, 50);
            await region.AskUntilAnswered(submit.Job, submit);
            Assert.Equal(50, (await region.Ended(submit.Job)).Groups.Single().Succeeded);
        }

        async Task<IReadOnlyList<SiloAddress>> HomesOf(string key) =>
        [
            .. (await region.Grains.GetGrain<IManagementGrain>(0).GetDetailedGrainStatistics())
                .Where(grain => $"{grain.GrainId.Key}/".Contains($".{key}/", StringComparison.Ordinal))
                .Select(grain => grain.SiloAddress)
                .Distinct(),
        ];
    }
}
