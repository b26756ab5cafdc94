using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class DeviceListTests
{
    private readonly FakeFleet _fleet = new();

    private static DeviceView ADevice(string uuid, int taken, string model = "H100", DevicePhase phase = DevicePhase.Healthy, bool emulated = false) =>
        new(new Device(uuid, DeviceKind.Gpu, model, 80L << 30, emulated), new DeviceState(uuid, phase, new Epoch(1), FakeFleet.Noon, null), taken, 0);

    private static DeviceActivity Activity(string uuid, double? kernels, TimeSpan idle = default) => new(
        uuid,
        new DeviceLoad(uuid, FakeFleet.Noon, kernels, 40L << 30, 55, 300_000, null),
        idle == default ? null : FakeFleet.Noon - idle,
        [new TaskId(FakeFleet.Job, 0)])
    {
        Teams = [new TenantId("vision")],
    };

    /// <summary>One node with a device of each use.</summary>
    private void Put()
    {
        var node = FakeFleet.ANode(FakeFleet.East, "n01", new Capacity(1000, 1)) with
        {
            Devices =
            [
                ADevice("G0", 1000), ADevice("G1", 1000), ADevice("G2", 0), ADevice("G3", 500, phase: DevicePhase.Lost),
                ADevice("G4", 1000, "A100"), ADevice("G5", 1000, emulated: true),
            ],
        };
        _fleet.Nodes[FakeFleet.East] = [node];
        _fleet.Activity = [new NodeActivity(node.Node, [Activity("G0", 90), Activity("G1", 0, TimeSpan.FromMinutes(11)), Activity("G2", 0), Activity("G5", 0, TimeSpan.FromDays(1))])];
    }

    [Fact]
    public async Task Tells_how_each_device_is_used()
    {
        Put();
        var page = await _fleet.Client().ListDevicesAsync(new DeviceFilter());
        Assert.Equal(["Computing", "Idle", "Free", "Broken", "Held", "Held"], page.Items.Select(d => d.Device.Use));
        var first = page.Items[0];
        Assert.Equal(("us-east/n01/G0", "us-east/n01", 90.0, 300.0), (first.Id, first.Node, first.Device.Figures!.BusyPercent!.Value, first.Device.Figures.PowerWatts!.Value));
        Assert.Equal([$"{FakeFleet.Job}/0"], first.Tasks);
        Assert.Null(page.Items[4].Device.Figures);

        var region = (await _fleet.Client().ListRegionsAsync()).Items[0];
        Assert.Equal(new DeviceUseCounts { Computing = 1, Held = 2, Idle = 1, Free = 1, Broken = 1 }, region.Use);
    }

    [Theory]
    [InlineData("use:idle", null, "G1")]
    [InlineData("model:h100 -use:free,broken", "-busy", "G0 G1 G5")]
    [InlineData("n01/G2", null, "G2")]
    [InlineData("task:us-east.*", "-id", "G5 G2 G1 G0")]
    [InlineData("region:eu-west", null, "")]
    public async Task Filters_and_sorts(string filter, string? sort, string expected)
    {
        Put();
        var page = await _fleet.Client().ListDevicesAsync(new DeviceFilter { Filter = filter, Sort = sort });
        Assert.Equal(expected, string.Join(' ', page.Items.Select(d => d.Device.Uuid)));
    }

    [Fact]
    public async Task Tells_others_of_no_tasks_that_may_not_be_theirs()
    {
        Put();
        var client = _fleet.Client().For(new Caller(new TenantId("nlp"), "ann", []));
        Assert.All((await client.ListDevicesAsync(new DeviceFilter())).Items, d => Assert.Empty(d.Tasks));
        Assert.Empty((await client.ListDevicesAsync(new DeviceFilter { Filter = "task:*" })).Items);
    }

    [Fact]
    public async Task Tells_a_team_which_of_its_own_tasks_hold_a_device()
    {
        Put();
        var client = _fleet.Client().For(new Caller(new TenantId("vision"), "ann", []));
        var held = (await client.ListDevicesAsync(new DeviceFilter())).Items[0];
        Assert.Equal([$"{FakeFleet.Job}/0"], held.Tasks);
        Assert.Equal(["vision"], held.Teams!.Value);
    }

    [Fact]
    public async Task Tells_what_the_held_part_of_a_device_costs()
    {
        Put();
        _fleet.Prices = new PriceBook("2026-11", [new Price("H100", 2_500_000, null)]);
        var page = await _fleet.Client().ListDevicesAsync(new DeviceFilter());
        Assert.Equal([2.5m, 2.5m, null, 1.25m, null, 2.5m], page.Items.Select(d => d.UsdPerHour));
    }

    [Fact]
    public async Task Pages_in_the_order_that_is_asked()
    {
        Put();
        var first = await _fleet.Client().ListDevicesAsync(new DeviceFilter { Sort = "memory", Limit = 4 });
        var second = await _fleet.Client().ListDevicesAsync(new DeviceFilter { Sort = "memory", Limit = 4, Cursor = first.NextCursor });
        Assert.Equal("G0 G1 G2 G5 G3 G4", string.Join(' ', first.Items.Concat(second.Items).Select(d => d.Device.Uuid)));
        Assert.Equal((6L, null), (second.Total, second.NextCursor));
        var refused = await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().ListDevicesAsync(new DeviceFilter { Sort = "age" }));
        Assert.Contains("temperature", refused.Problem.Hint, StringComparison.Ordinal);
    }
}
