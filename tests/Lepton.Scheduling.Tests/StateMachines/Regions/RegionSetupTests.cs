using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>Environments are built by attempts without devices, as few as are needed.</summary>
public sealed class RegionSetupTests
{
    private const string Key = "env";

    private static readonly RegionSettings Alone = Some.Settings() with { Fleet = [Some.East] };

    private static readonly TaskTemplate Task = Some.Template() with
    {
        Setup = new TaskSetup(SetupKind.Script, null) { Key = Key },
        TimeLimit = TimeSpan.FromSeconds(5),
    };

    private long _version;

    [Fact]
    public void Fifty_tasks_wait_for_one_build_and_then_start()
    {
        var region = Region(64, Some.N1);
        Submit(region, 50);

        var build = Assert.Single(region.Dispatches()).Run;
        Assert.True(build is { IsSetupOnly: true, Template.TimeLimit: null });
        var why = region.Explain(Some.Task(7));
        Assert.Equal(PendingReason.DataNotReady, why.Reason);
        Assert.Contains($"lepton logs -f {build.Task}", why.Next.Single(), StringComparison.Ordinal);

        region.AnswerDispatches();
        Says(region, Some.N1, 64, Key);
        Ends(region, 0, AttemptEndCause.SetUp, Some.N1);
        Assert.Equal(50, region.Dispatches().Count(order => !order.Run.IsSetupOnly));
        Assert.Single(region.Dispatches(), order => order.Run.IsSetupOnly);
    }

    [Fact]
    public void Other_work_takes_the_room_while_an_environment_is_built()
    {
        var region = Region(4, Some.N1);
        Submit(region, 4);
        Submit(region, 3, Some.Template(), new JobId(Some.East, "other"));

        Assert.Equal(3, region.Dispatches().Count(order => order.Run.Task.Job != Some.Job));
    }

    [Fact]
    public void A_region_that_stays_free_while_it_builds_is_not_sent_the_whole_job()
    {
        var region = RegionHarness.Confirmed();
        Submit(region, 50);

        for (var beat = 1; beat <= 10; beat++)
        {
            var free = RegionHarness.Summary(Some.West, beat, 4000, 4000, 4000);
            region.Ask(new RegionBeat(free with { NodeAbilities = [TaskNeeds.All] }));
            region.AnswerDispatches();
            region.Pass(TimeSpan.FromSeconds(2));
        }

        Assert.Equal(8, region.Dispatches().Count(order => order.Region == Some.West));
    }

    [Fact]
    public void A_node_that_has_the_environment_is_preferred()
    {
        var region = Region(4, Some.N1);
        Says(region, Some.N2, 64, Key);
        Submit(region, 1);

        Assert.True(Assert.Single(region.Dispatches()) is { Run.IsSetupOnly: false, Node.Name: "n2" });
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(6, 2)]
    [InlineData(500, 3)]
    public void As_many_nodes_build_as_are_needed_and_three_until_one_has_succeeded(int tasks, int builds)
    {
        var region = Region(4, [.. Enumerable.Range(1, 8).Select(n => new NodeId(Some.East, $"n{n}"))]);
        Submit(region, tasks);

        Assert.All(region.Dispatches(), order => Assert.True(order.Run.IsSetupOnly));
        Assert.Equal(builds, region.Dispatches().DistinctBy(order => order.Node).Count());
        Assert.Equal(builds, region.Dispatches().Count);
    }

    [Fact]
    public void A_failed_build_is_tried_on_the_other_node_and_then_given_up_once()
    {
        var region = Region(64, Some.N1, Some.N2);
        Submit(region, 20);
        region.AnswerDispatches();

        Ends(region, 0, AttemptEndCause.SetupFailed, Some.N1);
        Assert.Equal(Some.N2, region.Dispatches()[^1].Node);
        region.AnswerDispatches(attempt: 2);
        Ends(region, 0, AttemptEndCause.SetupFailed, Some.N2, attempt: 2);

        Assert.Equal(new GiveUpSetup(Some.Attempt(2), Nodes: 2), region.Waiting<GiveUpSetup>());
        Assert.Equal(2, region.Dispatches().Count);
    }

    [Fact]
    public void A_gang_builds_on_each_of_its_nodes_before_it_starts()
    {
        var region = Region(1, Some.N1, Some.N2);
        Submit(region, 2, Task with { GangSize = 2 });

        Assert.Equal([Some.N1, Some.N2], region.Dispatches().Select(order => order.Node!.Value).Order());
        Assert.All(region.Dispatches(), order => Assert.True(order.Run is { IsSetupOnly: true, Gang: null }));
    }

    [Fact]
    public void A_gang_that_fits_nowhere_without_the_node_of_a_failed_build_is_given_up()
    {
        var region = Region(1, Some.N1, Some.N2);
        Submit(region, 2, Task with { GangSize = 2 });
        var (first, second) = (region.Dispatches()[0], region.Dispatches()[1]);
        region.AnswerDispatches();

        Says(region, first.Node!.Value, 1, Key);
        Ends(region, first.Run.Task.Index, AttemptEndCause.SetUp, first.Node.Value);
        Ends(region, second.Run.Task.Index, AttemptEndCause.SetupFailed, second.Node!.Value);

        Assert.Equal(second.Run.Task, region.Waiting<GiveUpSetup>().Attempt.Task);
    }

    [Fact]
    public void A_build_is_given_up_when_the_other_region_has_no_node_left_for_it()
    {
        var region = RegionHarness.Confirmed();
        var west = RegionHarness.Summary(Some.West);
        region.Ask(new RegionBeat(west with { NodeAbilities = [TaskNeeds.All] }));
        Submit(region, 1);
        foreach (var (attempt, cause) in new[] { (1, AttemptEndCause.SetUp), (2, AttemptEndCause.SetupFailed) })
        {
            region.AnswerDispatches(attempt);
            Ends(region, 0, cause, Some.W1, attempt);
        }

        Assert.False(region.HasWaiting<GiveUpSetup>());
        region.AnswerDispatches(attempt: 3);
        region.Ask(RegionHarness.Waits(0, 3, refusedBy: Some.West) with { SentBackFor = SendBackReason.NeverFits });

        Assert.Equal(Some.Attempt(3), region.Waiting<GiveUpSetup>().Attempt);
    }

    [Fact]
    public void A_build_is_given_up_when_the_only_region_left_to_try_is_lost()
    {
        var region = RegionHarness.Confirmed();
        var west = RegionHarness.Summary(Some.West);
        region.Ask(new RegionBeat(west with { NodeAbilities = [TaskNeeds.All] }));
        region.Pass(Some.Settings().DelegationLease);
        Says(region, Some.N1, 64);
        Submit(region, 1);
        region.AnswerDispatches();

        Ends(region, 0, AttemptEndCause.SetupFailed, Some.N1);
        Assert.False(region.HasWaiting<GiveUpSetup>());
        region.Pass(Some.Settings().DelegationTakeBack);

        Assert.Equal(Some.Attempt(1), region.Waiting<GiveUpSetup>().Attempt);
    }

    private static void Submit(MachineHarness region, int tasks, TaskTemplate? task = null, JobId? job = null)
    {
        var group = new TaskGroup("main", 0, tasks, task ?? Task, [], [], []);
        var spec = new JobSpec { Kind = "TaskArray", Name = "job", Groups = [group] };
        region.Ask(new JobReady(job ?? Some.Job, spec, region.Now, [new ReadyRange("main", 0, tasks)], []));
    }

    private static void Ends(MachineHarness region, int index, AttemptEndCause cause, NodeId node, int attempt = 1) =>
        region.Ask(RegionHarness.Waits(index, attempt, cause) with { Node = node });

    private MachineHarness Region(int cores, params NodeId[] nodes)
    {
        var region = RegionHarness.Confirmed(Alone);
        foreach (var node in nodes) Says(region, node, cores);
        return region;
    }

    private void Says(MachineHarness region, NodeId node, int cores, params ImmutableArray<string> keys)
    {
        var spec = Some.Node(cores * 1000L, 65536) with { Abilities = TaskNeeds.AllOfAgents, Environments = keys };
        region.Ask(new NodeChanged(node, Some.Epoch1, ++_version, NodePhase.Ready, spec, true, [], [], region.Now));
    }
}
