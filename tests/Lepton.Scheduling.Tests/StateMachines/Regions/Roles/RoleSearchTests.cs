using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions.Models;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Roles;

/// <summary>Compares the region with a search of all assignments, on small random clusters.</summary>
public sealed class RoleSearchTests
{
    private static readonly string?[] s_models = ["H100", "T4", null, null];

    [Theory]
    [IntegrationTier]
    [InlineData(false, 1500)]
    [InlineData(true, 400)]
    public void A_gang_starts_exactly_if_some_assignment_fits(bool mustPreempt, int clusters)
    {
        var placed = 0;
        for (var seed = 0; seed < clusters; seed++)
        {
            var draw = new Random(seed);
            Node[] nodes =
                Several(draw.Next(2, 6), () => new Node(s_models[draw.Next(2)]!, draw.Next(7), draw.Next(3, 12)));
            var roles = Several(
                draw.Next(2, 4),
                () => new Role(draw.Next(1, 4), draw.Next(4), draw.Next(1, 5), s_models[draw.Next(4)]));
            var isApart = draw.Next(8) == 0;
            var region = new TrainingRegion(Some.Settings() with { Fleet = [Some.East] });
            foreach (var node in nodes)
            {
                region.Join(node.Model, node.Gpus, spec => spec with { Capacity = new(node.Cores * 1000, 1L << 40) });
            }

            var low = Several(mustPreempt ? nodes.Sum(node => Math.Min(node.Gpus, node.Cores)) : 0,
                () => region.Submit(new("low", ModelRegions.Long) { Priority = 1 }));
            region.Run(mustPreempt ? 70 : 0);
            var gang = Role.Gang(roles)
                .With(task => isApart ? task with { AntiAffinity = [new(DomainLevel.Node, null, false)] } : task);
            var outlook = (Outlooks)region.Region.Ask(new AskOutlook(TrainingRegion.SpecOf(gang), []))!;
            region.Submit(gang);
            region.Run(mustPreempt ? 20 : 0);

            var fits = Fits(nodes, roles, 0, 0, null, isApart);
            Assert.Equal((seed, fits ? gang.Members : 0), (seed, gang.Orders.Count));
            Assert.Equal((seed, fits), (seed, outlook.Tasks.All(role => role.CanEver)));
            Assert.True(fits || low.All(one => one is { Runs: true, Starts.Count: 1 }), $"Seed {seed} has victims.");
            foreach (var role in gang.Orders.Where(one => one.Devices.Length > 0).GroupBy(RoleOf))
            {
                Assert.Single(role.DistinctBy(order => nodes[order.Node!.Value.Name[1] - '0'].Model));
                Assert.All(role, order => Assert.Equal(roles[role.Key].Gpus, order.Devices.Length));
            }

            placed += fits ? 1 : 0;
        }

        Assert.InRange(placed, clusters / 5, clusters * 4 / 5);
    }

    private static int RoleOf(Dispatch order) => order.Run.Template.Gang!.Role;

    private static T[] Several<T>(int count, Func<T> make) => [.. Enumerable.Range(0, count).Select(_ => make())];

    private static bool Fits(Node[] nodes, Role[] roles, int at, int member, string? model, bool isApart)
    {
        if (at == roles.Length) return true;
        var role = roles[at];
        if (member == role.Count) return Fits(nodes, roles, at + 1, 0, null, isApart);
        foreach (var (n, node) in nodes.Index())
        {
            if (node.Gpus < role.Gpus || node.Cores < role.Cores) continue;
            if (role.Gpus > 0 && (model ?? role.Model ?? node.Model) != node.Model) continue;
            Node[] left = [.. nodes];
            left[n] = new(node.Model, node.Gpus - role.Gpus, isApart ? 0 : node.Cores - role.Cores);
            if (Fits(left, roles, at, member + 1, node.Model, isApart)) return true;
        }

        return false;
    }

    private sealed record Node(string Model, int Gpus, int Cores);
}
