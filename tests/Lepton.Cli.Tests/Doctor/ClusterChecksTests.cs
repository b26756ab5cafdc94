using Lepton.Cli.Doctor;
using Lepton.Client.Wire;

namespace Lepton.Cli.Tests.Doctor;

public sealed class ClusterChecksTests
{
    [Theory]
    [InlineData(ClusterDetail.Ready, 0, "new", "ok: the bridge of lab in us-east follows 3 nodes")]
    [InlineData(ClusterDetail.Ready, 2, "new", "warn: lab has no agent on 2 of 3 nodes")]
    [InlineData(
        ClusterDetail.Ready, 0, "old", "warn: the bridge of lab in us-east is of version old, unlike the server")]
    [InlineData(ClusterDetail.Stale, 0, "new", "fail: the bridge of lab in us-east reports: Cannot list nodes.")]
    [InlineData(
        ClusterDetail.Silent, 2, "old", "fail: the bridge of lab in us-east has not reported since the region started")]
    public void Says_what_is_wrong_with_a_bridge(string state, int withoutAgent, string version, string last)
    {
        var cluster = new ClusterDetail
        {
            Name = "lab",
            Region = "us-east",
            State = state,
            Nodes = 3,
            NodesWithoutAgent = withoutAgent,
            BridgeVersion = version,
            Message = "Cannot list nodes.",
        };
        var region =
            new RegionDetail { Region = "us-east", State = RegionDetail.Ready, Here = true, Clusters = [cluster] };

        var found = ClusterChecks.All([region], bridge => bridge == "new").Last();

        Assert.Equal(last, $"{found.Level}: {found.Message}");
    }
}
