using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Rules;
using Lepton.Scheduling.Tests.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.Placement;

public sealed class AbilitiesTests
{
    private static readonly Dictionary<string, TaskTemplate> Needing = new()
    {
        ["entryPoint"] = Some.Template() with { UsesEntryPoint = true },
        ["image:apptainer"] = Some.Template() with { Image = "/images/train.sif" },
        ["checkpoint:shared"] = Some.Template() with { CheckpointShared = true },
        ["setup:uv"] = Some.Template() with { Setup = new(SetupKind.UvLock, null) },
    };

    public static TheoryData<string> Named() => [.. Needing.Keys];

    [Theory]
    [MemberData(nameof(Named))]
    public void A_task_runs_only_where_the_ability_for_its_field_is_named(string ability)
    {
        var others = TaskNeeds.AllOfAgents.Remove(ability);

        Assert.Equal([ability], TaskNeeds.OfAgent(Needing[ability]));
        Assert.True(Takes(Needing[ability], Some.Node() with { Abilities = ["handler:unknown", ability] }));
        Assert.False(Takes(Needing[ability], Some.Node() with { Abilities = others }));
        Assert.NotEqual(Shape(Some.Template()), Shape(Needing[ability]));
    }

    [Theory]
    [InlineData("vision", "data", null, true)]
    [InlineData("nlp", "data", null, true)]
    [InlineData("vision", "data", "data/run", false)]
    [InlineData("vision", "scratch", "scratch/run", true)]
    [InlineData("nlp", "scratch", null, false)]
    [InlineData("vis", "scratch", null, false)]
    [InlineData("default", "scratch", null, false)]
    [InlineData("vision", "dat", null, false)]
    public void A_task_runs_where_its_team_has_its_volume(string team, string volume, string? checkpoints, bool runs)
    {
        var node = With(
        [
            Ability.Volumes, .. VolumeAbilities.Offered("data", isWritable: false, []),
            .. VolumeAbilities.Offered("scratch", isWritable: true, [new TenantId("vision")]),
        ]);
        var region = RegionHarness.Summary(Some.West) with { Abilities = TaskNeeds.All };
        var task = Some.Template() with { Volumes = [volume], CheckpointPath = checkpoints };
        var shape = Shape(task).OfTeam(new TenantId(team));

        Assert.Equal(runs, Placer.Takes(shape, Ledger(node).Nodes[0]));
        Assert.Equal(runs, shape.Rules.Needs.AreMetIn(region with { NodeAbilities = [node.Abilities] }));
        Assert.NotEqual(Shape(task with { Volumes = ["other"] }), Shape(task));
    }

    [Fact]
    public void One_node_of_another_region_must_have_all_that_is_needed()
    {
        var ledger = Ledger(With("setup:uv"), With("entryPoint", "pods"), With("entryPoint"), With("setup:uv", "a"));
        var sets = AbilitySets.Of(ledger.Nodes);
        var region = RegionHarness.Summary(Some.West) with { Abilities = TaskNeeds.All, NodeAbilities = sets };

        Assert.Equal(["entryPoint pods", "setup:uv a"], sets.Select(set => string.Join(' ', set)));
        Assert.True(AbilityNeeds.Of(Needing["entryPoint"]).AreMetIn(region));
        Assert.False(AbilityNeeds.Of(Needing["setup:uv"] with { UsesEntryPoint = true }).AreMetIn(region));
    }

    [Fact]
    public void Too_many_different_nodes_are_reported_as_their_union()
    {
        var names = Enumerable.Range(0, AbilitySets.Limit + 2).Select(n => $"handler:h{n}").ToArray();

        var union = Assert.Single(AbilitySets.Of(Ledger([.. names.Select(name => With(name))]).Nodes));

        Assert.Equal(names.Order(), union.Order());
    }

    [Fact]
    public void A_summary_is_news_only_if_its_abilities_differ()
    {
        var peer = new Peer(Some.West);
        bool Hears(long sequence, string ability) => peer.Hear(
            RegionHarness.Summary(Some.West, sequence) with { Abilities = ["files"], NodeAbilities = [[ability]] },
            MachineHarness.Start,
            TimeSpan.Zero);

        Assert.Equal([true, false, true], [Hears(1, "files"), Hears(2, "files"), Hears(3, "script")]);
    }

    [Fact]
    public void The_filter_allocates_nothing()
    {
        var (shape, nodes) = (Shape(Needing["entryPoint"]), Ledger(With("a", "entryPoint"), With("a")).Nodes);
        int Taking() => (Placer.Takes(shape, nodes[0]) ? 1 : 0) + (Placer.Takes(shape, nodes[1]) ? 1 : 0);
        var taking = Taking();

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 99; i++) taking += Taking();
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal((100, 0), (taking, allocated));
    }

    private static NodeSpec With(params string[] abilities) => Some.Node() with { Abilities = [.. abilities] };

    private static TaskShape Shape(TaskTemplate task) => TaskShape.Of(task, null, [Some.East]);

    private static bool Takes(TaskTemplate task, NodeSpec node) => Placer.Takes(Shape(task), Ledger(node).Nodes[0]);

    private static NodeLedger Ledger(params NodeSpec[] nodes)
    {
        var ledger = new NodeLedger();
        for (var i = 0; i < nodes.Length; i++) ledger.Apply(Specs.Says(Nodes.Id(i), 1, nodes[i]));
        return ledger;
    }
}
