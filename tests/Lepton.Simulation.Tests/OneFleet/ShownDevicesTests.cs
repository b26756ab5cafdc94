using Lepton.Model;
using static Lepton.Simulation.Tests.OneFleet.Regions;

namespace Lepton.Simulation.Tests.OneFleet;

public sealed class ShownDevicesTests
{
    [Fact]
    public void Reserved_GPUs_are_neither_free_nor_allocated()
    {
        var fleet = new Regions((4, "H100"), (4, "L4")).Submit(0, 0, Asks(), 999).Submit(5, 0, Asks(gang: 4), 99);

        var view = (RegionView)fleet.Until(200).Replay.Fleet.Ask(Region(0), new AskRegion());

        var pool = Assert.Single(view.Summary.ShownDevices);
        Assert.Equal((4, 0, 3), (pool.Total, pool.FreeWhole, pool.Reserved));
        Assert.Equal(1000, view.Summary.Allocated?.MilliCpu);
        Assert.Equal(4, Assert.Single(view.Holds).Devices);
    }
}
