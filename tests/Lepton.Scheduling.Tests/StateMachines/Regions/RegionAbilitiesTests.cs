using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A region places, moves and preempts by abilities, and names those that are lacking.</summary>
public sealed class RegionAbilitiesTests
{
    private static readonly NodeSpec Newer = Some.Node() with { Abilities = TaskNeeds.AllOfAgents };
    private static readonly NodeSpec Older = Some.Node() with { Abilities = ["files", "handler:resize"] };
    private static readonly TaskTemplate Needy = Some.Template() with { UsesEntryPoint = true };
    private static readonly JobId Other = new(Some.East, "other");

    private static readonly RegionSummary West = RegionHarness.Summary(Some.West) with
    {
        NodeAbilities = [TaskNeeds.AllOfAgents],
    };

    [Fact]
    public void A_task_waits_with_the_reason_and_starts_when_the_agent_is_upgraded()
    {
        var region = With(Older);
        var spec = Job(Needy with { Regions = [Some.East] });
        var dryRun = Assert.Single(((Outlooks)region.Ask(new AskOutlook(spec, []))!).Tasks);
        region.Ask(Specs.Ready(spec));

        Assert.Empty(region.Dispatches());
        var said = region.Explain(Some.Task());
        Assert.Equal((PendingReason.Unsatisfiable, PendingReason.Unsatisfiable), (said.Reason, dryRun.Reason));
        Assert.Contains("1 node: the agent lacks the ability entryPoint", said.Evidence, StringComparison.Ordinal);
        const string Remedy = "upgrade the agent of us-east/n1, or start an agent with the ability entryPoint";
        Assert.Contains(Remedy, said.Next);
        Assert.Contains(Remedy, dryRun.Next);
        Assert.Equal(
            new Refusals("HasAbilities", 1, "the agent lacks the ability entryPoint"),
            Assert.Single(said.Regions.Single(verdict => verdict.Region == Some.East).TurnedDown));

        region.Ask(Specs.Says(Some.N1, 2, Newer));
        Assert.Equal(Some.N1, Assert.Single(region.Dispatches()).Node);
    }

    [Fact]
    public void Reports_its_own_abilities_and_passes_unknown_ones_of_nodes_on()
    {
        var view = With(Older).View();

        Assert.Equal<string>(JobNeeds.All, view.Summary.Abilities);
        Assert.Equal(["files", "handler:resize"], Assert.Single(view.Summary.NodeAbilities));
        Assert.Equal(["files", "handler:resize"], Assert.Single(view.Nodes).Abilities);
    }

    [Theory]
    [InlineData(true, "the silo of eu-west lacks the ability entryPoint")]
    [InlineData(false, "no agent of eu-west can run the task; the nearest lacks the ability entryPoint")]
    public void Another_region_gets_a_task_once_its_silo_and_a_node_can_run_it(bool siloIsOlder, string evidence)
    {
        var region = With(Older);
        var unable = siloIsOlder ? West with { Abilities = ["update"] } : West with { NodeAbilities = [["files"]] };
        region.Ask(new RegionBeat(unable));
        region.Ask(Specs.Ready(Job(Needy)));

        Assert.Empty(region.Dispatches());
        Assert.Equal(evidence, region.Explain(Some.Task()).Regions.Single(v => v.Region == Some.West).Evidence);

        region.Ask(new RegionBeat(West with { Sequence = 2 }));
        Assert.Equal(Some.West, Assert.Single(region.Dispatches()).Region);
    }

    [Fact]
    public void A_gang_starts_only_when_all_members_have_able_nodes()
    {
        var region = With(Older, Newer);
        region.Ask(Specs.Ready(Job(Needy with { GangSize = 6 }, 6)));
        Assert.Empty(region.Dispatches());

        region.Ask(Specs.Says(Some.N1, 2, Newer));
        Assert.Equal(6, region.Dispatches().Count);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Preempts_only_on_a_node_that_can_run_the_task(bool isAble, int stops)
    {
        var region = With(isAble ? Newer : Older);
        Run(region, Job(Some.Template(4000)) with { Priority = 1 });
        region.Pass(TimeSpan.FromHours(1));

        region.Ask(Specs.Ready(Job(Needy) with { Priority = 99 }, Other, region.Now));

        Assert.Equal(stops, region.AllSent.Count(sent => sent.Body is StopMember));
    }

    [Fact]
    public void Refuses_a_move_to_a_region_that_cannot_run_the_task()
    {
        var region = With(Newer);
        region.Ask(new RegionBeat(West with { Abilities = ["update"] }));
        Run(region, Job(Needy));

        var refused = Assert.IsType<Refused>(region.Ask(new MoveTask(Some.Task(), Some.West, true, "")));

        Assert.Contains("the silo of eu-west lacks the ability entryPoint", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stopped_task_stays_if_the_target_of_its_move_has_lost_the_ability()
    {
        var region = With(Newer);
        region.Ask(new RegionBeat(West));
        Run(region, Job(Needy));
        region.Post(new MoveTask(Some.Task(), Some.West, true, ""));
        region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromMinutes(1)));

        region.Ask(new RegionBeat(West with { Sequence = 2, Abilities = ["update"] }));
        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.Migrated));

        Assert.Equal([Some.East, Some.East], region.Dispatches().Select(order => order.Region));
    }

    private static JobSpec Job(TaskTemplate template, int tasks = 1) =>
        Specs.Job(Specs.Group("only", 0, tasks, template));

    private static MachineHarness With(NodeSpec first, NodeSpec? second = null)
    {
        var region = RegionHarness.Confirmed();
        region.Ask(Specs.Says(Some.N1, 1, first));
        if (second is not null) region.Ask(Specs.Says(Some.N2, 1, second));
        return region;
    }

    private static void Run(MachineHarness region, JobSpec job)
    {
        region.Ask(Specs.Ready(job));
        region.AnswerDispatches();
        region.Ask(new TaskRuns(Some.Attempt(), Some.N1, region.Now));
    }
}
