using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Failures;

/// <summary>A region whose disk fills holds new work, beginning with the team that stores most.</summary>
public sealed class FullDiskTests
{
    private const long MiB = 1 << 20;

    private static readonly TenantId s_big = new("big"), s_small = new("small"), s_idle = new("idle");

    private readonly MachineHarness _region =
        RegionHarness.Confirmed(Some.Settings() with { Fleet = [Some.East] }).WithNodes(Some.N1);

    [Theory]
    [InlineData("", 100)]
    [InlineData("big", 99)]
    [InlineData("big small", 55)]
    [InlineData("big small idle", 49)]
    [InlineData("big small idle", 49, 99)]
    [InlineData("big small", 49, 100)]
    [InlineData("big", 49, 110)]
    [InlineData("big", 99, 101, 99, 149)]
    [InlineData("", 49, 150, 101)]
    public void Teams_are_held_as_space_falls_and_released_only_well_above_that(string held, params int[] free)
    {
        foreach (var mib in free) _region.Ask(Reading(mib));

        var waiting = new[] { s_big, s_small, s_idle }.Where(team => !Starts(team));

        Assert.Equal(held, string.Join(' ', waiting));
    }

    [Fact]
    public void The_hold_is_explained_and_told_and_outlasts_a_restart_until_space_is_free()
    {
        _region.Ask(Reading(99));
        _region.Ask(Reading(90));
        var row = _region.RowAs<RegionRow>();
        var (region, task) = (_region.Restart(), new TaskId(new(Some.East, "big"), 0));
        region.Answer<ClaimOwnership>(RegionHarness.Seat);
        region.WithNodes(Some.N1).Ask(Reading(90) with { Teams = default });

        Assert.NotNull(row.DiskHold);
        Assert.False(Starts(s_big));
        var said = region.Explain(task);
        Assert.Equal((PendingReason.DiskFull, null), (said.Reason, said.Start));
        Assert.Contains("90 MiB free of 1000 MiB", said.Evidence, StringComparison.Ordinal);
        Assert.Contains("team big, which stores 800 MiB", said.Evidence, StringComparison.Ordinal);
        Assert.StartsWith("free 60 MiB", said.Next[0], StringComparison.Ordinal);

        region.Ask(Reading(150));

        Assert.Contains(region.Dispatches(), order => order.Run.Task == task);
        var kinds = region.Told.Select(told => told.Kind);
        Assert.Equal(["DiskFull", "DiskFreed"], kinds.Where(kind => kind.StartsWith("Disk", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_replica_starts_while_all_teams_are_held()
    {
        _region.Ask(Specs.Says(Some.N2, spec: Some.Node()));
        _region.Ask(Reading(1));

        Assert.True(Starts(s_big, Some.Template() with { Replica = new("chat", null, TimeSpan.FromHours(1)) }));
    }

    [Theory]
    [InlineData("us-east")]
    [InlineData("eu-west")]
    public void Work_goes_to_a_region_with_space(string name)
    {
        var (fleet, full) = (new BrokenFleet(1), new RegionId(name));
        fleet[full].Ask(Reading(90));

        fleet.Pass(1).Submit(6, team: "big");
        var bound = new TaskId(fleet.Submit(1, Some.Template() with { Regions = [full] }, "big"), 0);

        Assert.Equal(6, fleet.Pass(60).Tasks.Count(task => task.Phase == TaskPhase.Succeeded));
        Assert.DoesNotContain(fleet.Starts, start => start.Node.Region == full);
        Assert.Equal(PendingReason.DiskFull, fleet[Some.East].Explain(bound).Reason);
        fleet[full].Ask(Reading(500));
        Assert.Equal(7, fleet.Pass(15).Tasks.Count(task => task.Phase == TaskPhase.Succeeded));
    }

    private static DiskMeasured Reading(long freeMiB) =>
        new(new(freeMiB * MiB, 1000 * MiB, 100 * MiB, 50 * MiB), [(s_small, 200 * MiB), (s_big, 800 * MiB)]);

    private bool Starts(TenantId team, TaskTemplate? template = null)
    {
        var (job, tasks) = (new JobId(Some.East, team.Value), Specs.Group("only", 0, 1, template ?? Some.Template()));
        _region.Ask(Specs.Ready(Specs.Job(tasks) with { Tenant = team }, job));
        return _region.Dispatches().Exists(order => order.Run.Task.Job == job);
    }
}
