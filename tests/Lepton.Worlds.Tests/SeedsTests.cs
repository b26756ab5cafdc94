using System.Text.Json.Nodes;
using Lepton.Worlds.Drawing;
using Lepton.Worlds.Playing;

namespace Lepton.Worlds.Tests;

public sealed class SeedsTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 24)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_world_has_two_of_everything_and_nothing_goes_wrong(int seed)
    {
        var world = WorldDrawer.Draw(seed);
        var outcome = WorldRun.Play(world);

        Assert.True(outcome.Finding is null, $"{outcome.Finding}");
        Assert.True(outcome.Attempts > 0);
        int[] counts =
        [
            world.Regions.Values.Select(file => file.ToJsonString()).Distinct().Count(),
            world.Regions.Values.Min(file => file["queues"]!.AsArray().Count),
            world.Nodes.Select(node => node.Gpus?.Split(':')[0]).OfType<string>().Distinct().Count(),
            outcome.Accepted.Select(command => command.Team).Distinct().Count(),
            outcome.Accepted.Select(command => command.User).Distinct().Count(),
        ];
        Assert.All(counts, count => Assert.InRange(count, 2, 9));
    }

    [Fact]
    public void Jobs_that_chase_spot_are_accepted()
    {
        var replies = WorldRun.Play(WorldDrawer.Draw(17)).Replies;

        var chasing = replies.Where(reply => $"{reply.Item1.With?["specJson"]?["name"]}" == "chase").ToList();
        Assert.InRange(chasing.Count(reply => reply.Item2 is null), 4, 6);
    }

    [Fact, LongTier]
    public void Further_worlds_are_clean() =>
        Assert.All(Enumerable.Range(25, 76), seed => Assert.Null(WorldRun.Play(WorldDrawer.Draw(seed)).Finding));

    [Fact, IntegrationTier]
    public void Every_field_setting_and_command_is_drawn_and_passes_the_readers()
    {
        var coverage = new Coverage();
        for (var seed = 1; seed <= 1000 && coverage.NeverDrawn.Count > 0; seed++)
        {
            var world = WorldDrawer.Draw(seed);
            coverage.Add(world, world.Commands);
        }

        var never = string.Join(' ', coverage.NeverDrawn);
        Assert.True(never == "", $"Give these values in values.jsonc, or a reason in undrawn.jsonc: {never}");
    }

    [Fact]
    public void A_field_counts_only_where_a_document_has_it()
    {
        var (world, coverage) = (WorldDrawer.Draw(1), new Coverage());
        coverage.Add(world, []);
        Assert.Contains("spec.gang.mpi", coverage.NeverDrawn);
        Assert.Contains("RetryJob.options.task", coverage.NeverDrawn);

        var with = JsonNode.Parse("""{"specJson": {"tasks": [{"gang": {"mpi": true}}]}}""")!.AsObject();
        coverage.Add(world, [world.Commands[0] with { Call = "Submit", With = with }]);
        Assert.DoesNotContain("spec.gang.mpi", coverage.NeverDrawn);
        Assert.Contains("spec.gang.sameRegion", coverage.NeverDrawn);
    }

    [Fact]
    public void Only_what_exists_is_listed_as_undrawn() =>
        Assert.Empty(DrawingTables.Undrawn.Keys.Except(Coverage.All));

    [Fact]
    public void The_document_of_a_world_runs_exactly_as_its_seed()
    {
        var world = Enumerable.Range(1, 50).Select(WorldDrawer.Draw).First(one => one.Faults);
        Assert.Equal($"{world}", $"{WorldDrawer.Draw(world.Seed)}");
        Assert.Equal(WorldRun.Play(world).Digest, WorldRun.Play(World.Parse($"{world}")).Digest);
    }
}
