using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.Tests.Queueing.FairShare;

public sealed class AmountsTests
{
    [Theory]
    [InlineData("H100")]
    [InlineData("GPU")]
    public void A_device_counts_once_for_its_kind_and_its_model(string model)
    {
        var (kinds, totals) = (new ResourceKinds(), new List<long>());

        Amounts.AddAll(Gpus.Node(Gpus.H100(0) with { Model = model }), kinds, totals);

        Assert.Equal(DeviceAsk.Whole, totals[kinds.NumberOf("gpu")]);
        Assert.Equal(DeviceAsk.Whole, totals[kinds.NumberOf(model)]);
    }
}
