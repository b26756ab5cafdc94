using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Pools;
using Lepton.Scheduling.Tests.StateMachines.Regions.Models;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Roles;

/// <summary>Quotas, reclaim, reservations, pools and other regions see all roles of a gang.</summary>
public sealed class WholeGangTests
{
    /// <summary>A head without GPUs, one trainer with four, and two samplers with one each.</summary>
    private static readonly Role[] s_sixGpus = [new(1, 0), new(1, 4), new(2, 1)];

    [Theory]
    [InlineData(6, 6)]
    [InlineData(5, 0)]
    public void It_reclaims_only_if_its_queue_owns_the_GPUs_of_all_roles(int owned, int victims)
    {
        var region = Cohort(owned, 8 - owned, nodes: 2, gpus: 4);
        var borrowers = Fill(region, 8);

        var gang = region.Submit(Role.Gang(s_sixGpus) with { Queue = "own" });
        region.Run(30);

        Assert.Equal((victims > 0, victims), (gang.Runs, borrowers.Count(one => !one.Runs)));
    }

    [Fact]
    [IntegrationTier]
    public void It_reclaims_hundreds_of_GPUs_without_a_needless_victim()
    {
        var region = Cohort(400, 240, nodes: 80, gpus: 8);
        var borrowers = Fill(region, 640);

        var gang = region.Submit(Role.Gang(new(1, 0), new(32, 8), new(50, 2)) with { Queue = "own" });
        region.Run(30);

        Assert.Equal((83, 356), (gang.Orders.Count, borrowers.Count(one => !one.Runs || one.Starts.Count > 1)));
    }

    [Fact]
    public void A_quota_that_holds_each_role_but_not_all_refuses_it()
    {
        var region = new TrainingRegion([new() { Name = "default", Quotas = [new("gpu", 5000)] }], ("H100", 8));
        var gang = region.Submit(Role.Gang(s_sixGpus));

        var outlook = (Outlooks)region.Region.Ask(new AskOutlook(TrainingRegion.SpecOf(gang), []))!;

        Assert.False(gang.Runs);
        Assert.All(outlook.Tasks, one => Assert.Equal((false, PendingReason.QuotaExceeded), (one.CanEver, one.Reason)));
    }

    [Fact]
    public void A_stream_of_small_tasks_does_not_starve_it()
    {
        var region = new TrainingRegion(Some.Settings() with { Fleet = [Some.East] }, ("H100", 4), ("T4", 4));
        for (var i = 0; i < 8; i++) region.Submit(new("first", 100 + (i * 20)));
        var gang = region.Submit(Role.Gang(s_sixGpus));
        Assert.Contains("role r1", region.Why(gang), StringComparison.Ordinal);
        var later = Enumerable.Range(0, 100).Select(_ => region.Submit(new("later", 170))).ToList();

        region.Run(600);

        Assert.Equal(4, gang.Orders.Count);
        Assert.Equal(2, later.Count(one => one.Runs));
    }

    [Fact]
    public void Each_role_takes_the_fewest_nodes()
    {
        var region = new TrainingRegion(Some.Settings(), ("T4", 1), ("T4", 4), ("T4", 1), ("T4", 3), ("T4", 2));

        Assert.Equal("n1 n1 n3 n3 n3", region.Submit(Role.Gang(new(3, 1), new(2, 2))).Nodes());
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(6, true)]
    public void Another_region_gets_it_only_with_GPUs_for_all_roles(int free, bool isSent)
    {
        var region = new TrainingRegion(Some.Settings(), ("H100", 4));
        region.HearOfWest(("H100", free));

        Assert.Equal(isSent ? Some.West : null, region.Submit(Role.Gang(s_sixGpus)).SentTo);
    }

    [Theory]
    [InlineData(8, 1, "gpu a,gpu a")]
    [InlineData(8, 12, "gpu a,gpu a,large a")]
    [InlineData(2, 12, "")]
    public void A_pool_rents_for_all_roles_or_none(int mostMachines, int coresOfHead, string rented)
    {
        var rig = new PoolRig(PoolRig.Usual with { Max = mostMachines });

        rig.Submit(3, Role.Template(new(1, 0, coresOfHead), new(2, 8)));

        Assert.Equal(rented, string.Join(',', rig.Pass(30).Offers.Order(StringComparer.Ordinal)));
        for (var machine = 0; machine < rig.Running.Count; machine++) rig.Join(machine);
        Assert.Equal(rented == "" ? 0 : 3, rig.Pass(2).Sent<Dispatch>());
    }

    private static TrainingRegion Cohort(int own, int other, int nodes, int gpus) => new(
        [
            new() { Name = "all" },
            new() { Name = "own", Parent = "all", Quotas = [new("gpu", own * 1000)] },
            new() { Name = "other", Parent = "all", Quotas = [new("gpu", other * 1000)] },
        ],
        [.. Enumerable.Repeat(("H100", gpus), nodes)]);

    private static List<Training> Fill(TrainingRegion region, int gpus)
    {
        var tasks = Enumerable.Range(0, gpus)
            .Select(_ => region.Submit(new("borrower", ModelRegions.Long) { Queue = "other" })).ToList();
        region.Run(70);
        return tasks;
    }
}
