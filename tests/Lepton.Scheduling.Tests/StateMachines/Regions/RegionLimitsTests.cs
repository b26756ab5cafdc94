using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A region keeps the limits of its queues against work that another region has accepted.</summary>
public sealed class RegionLimitsTests
{
    private static readonly RegionSettings Settings = Some.Settings() with
    {
        Queues =
        [
            new() { Name = "lab", MaxPriority = 60, MaxGrace = TimeSpan.FromMinutes(1), RefusesNonPreemptible = true },
            new() { Name = "default", Parent = "lab", MaxPriority = 90, MaxTimeLimit = TimeSpan.FromHours(2) },
        ],
    };

    private static readonly TaskTemplate Within = Some.Template(timeLimit: TimeSpan.FromHours(2)) with
    {
        Grace = TimeSpan.FromMinutes(1),
        Regions = [Some.East],
    };

    [Theory]
    [InlineData("priority", "has maxPriority 60, and the priority is 61")]
    [InlineData("grace", "has maxGrace 1m, and main has a grace period of 61s")]
    [InlineData("long", "has maxTimeLimit 2h, and main has a time limit of 3h")]
    [InlineData("endless", "has maxTimeLimit 2h, and main has no time limit")]
    [InlineData("firm", "has allowNonPreemptible: false, and main cannot be preempted")]
    [InlineData("moves", "has allowNonPreemptible: false, and main cannot be preempted beyond its maxMoves")]
    public void Guests_dry_runs_and_submits_beyond_a_limit_are_refused_by_its_name(string what, string words)
    {
        var (priority, task) = what switch
        {
            "priority" => (61, Within),
            "grace" => (60, Within with { Grace = TimeSpan.FromSeconds(61) }),
            "long" => (60, Within with { TimeLimit = TimeSpan.FromHours(3) }),
            "endless" => (60, Within with { TimeLimit = null }),
            "firm" => (60, Within with { Preemptible = false }),
            _ => (60, Within with { MaxMoves = 3 }),
        };
        var (region, spec) = (WithGuest(priority, task), Job(priority, task));
        var outlook = ((Outlooks)region.Ask(new AskOutlook(spec, []))!).Tasks[0];
        var expected = $"Queue default of us-east {words}";

        Assert.Empty(region.Dispatches());
        Assert.Equal($"{expected}.", region.Waiting<SendBack>().Why);
        Assert.Equal((false, expected), (outlook.CanEver, outlook.Evidence));
        Assert.Equal($"{expected}.", JobSpecCheck.Unserved(Some.Job, spec, Settings)?.Text);
    }

    [Fact]
    public void Work_at_the_limits_runs()
    {
        Assert.Single(WithGuest(60, Within).Dispatches());
        Assert.Null(JobSpecCheck.Unserved(Some.Job, Job(60, Within), Settings));
    }

    [Fact]
    public void A_service_that_was_accepted_still_gets_replicas()
    {
        var replica = Within with { Replica = new("chat", null, TimeSpan.FromMinutes(1)), Preemptible = false };

        Assert.Null(JobSpecCheck.Unserved(Some.Job, Job(80, replica), Settings));
    }

    private static JobSpec Job(int priority, TaskTemplate task) =>
        Specs.Job(Specs.Group("main", 0, 1, task)) with { Priority = priority };

    private static MachineHarness WithGuest(int priority, TaskTemplate task)
    {
        var region = RegionHarness.Confirmed(Settings).WithNodes(Some.N1);
        var id = new TaskId(new JobId(Some.West, "guest"), 0);
        region.Ask(new GuestWaits(new(id, 1), Some.Run(template: task) with { Task = id, Priority = priority }));
        region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West)));
        return region;
    }
}
