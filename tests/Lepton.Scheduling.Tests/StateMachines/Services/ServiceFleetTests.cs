using Lepton.Model;
using Lepton.Scheduling.Services;

namespace Lepton.Scheduling.Tests.StateMachines.Services;

/// <summary>The service ran in the regions a and b of a fleet that also had c. Now n has joined.</summary>
public sealed class ServiceFleetTests
{
    [Theory]
    [InlineData("a", "a b c", null, null)]
    [InlineData("a", "a c", null, "a")]
    [InlineData("a", "a b c n", null, "a b n?")]
    [InlineData("a", "a c n", null, "a n?")]
    [InlineData("b", "a b c n", null, null)]
    [InlineData("b", "b c", null, "b")]
    [InlineData("c", "c n", null, "n?")]
    [InlineData("c", "c", null, null)]
    [InlineData("a", "a b c n", 2, null)]
    public void One_region_lets_it_follow_the_fleet(string self, string fleet, int? fleetMax, string? regions)
    {
        var service = Service(PlayedService.Spec()) with { Rules = new() { Min = 1, Max = 1, FleetMax = fleetMax } };

        var next = Follow(service, self, fleet);

        Assert.Equal(regions, Text(next));
        if (next is not null) Assert.Null(Follow(next, self, fleet));
    }

    [Fact]
    public void A_region_that_the_spec_excludes_gets_no_replica()
    {
        var spec = PlayedService.Spec();
        var named = spec.Groups[0] with { Template = spec.Groups[0].Template with { Regions = [new("a"), new("b")] } };
        var service = Service(spec with { Groups = [named] });

        Assert.Null(Follow(service, "a", "a b c n"));
        Assert.Equal("a b?", Text(Follow(Follow(service, "a", "a c")!, "a", "a b c n")));
        Assert.Equal("a", Text(Follow(Service(spec) with { Fleet = default }, "a", "a c n")));
    }

    [Fact]
    public void The_machine_drops_a_removed_region_when_it_hears_of_its_peers()
    {
        var service = PlayedService.Running(new() { Min = 1, Max = 1 });
        service.Change(next => next with { Regions = [Some.West, Some.East] });

        service.Pass(31);

        Assert.Equal([Some.East], service.Definition.Regions);
        Assert.Equal("1 ready", service.Replicas);
    }

    private static ServiceDefinition Service(JobSpec spec) => new ServiceDefinition
    {
        Service = PlayedService.Id, Regions = [new("a"), new("b")], Fleet = [new("a"), new("b"), new("c")],
    }.WithRevision(spec);

    private static string? Text(ServiceDefinition? service) => service is null
        ? null
        : string.Join(' ', service.Regions.Select(one => service.Unchecked.Contains(one) ? $"{one}?" : $"{one}"));

    private static ServiceDefinition? Follow(ServiceDefinition service, string self, string fleet)
    {
        var summary = new RegionSummary(default, default, 0, default, 0, 0, default, default, default, 0, 0, 0)
        {
        };
        var peers = fleet.Split(' ').Except([self]).Select(name => new PeerView(new(name), summary, null));
        return ServiceFleet.Follow(service, new(self), [.. peers], MachineHarness.Start);
    }
}
