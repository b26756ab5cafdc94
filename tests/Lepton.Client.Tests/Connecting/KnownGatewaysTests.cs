using System.Net;
using Lepton.Client.Connecting;

namespace Lepton.Client.Tests.Connecting;

/// <summary>Which of the gateways that a region lists a client believes.</summary>
public sealed class KnownGatewaysTests
{
    [Theory]
    [InlineData("10.0.0.1:1", "10.0.0.1:1,10.0.0.2:1", "10.0.0.1:1,10.0.0.2:1")]
    [InlineData("10.0.0.1:1", "", "10.0.0.1:1")]
    [InlineData("127.0.0.1:9", "127.0.0.1:1,127.0.0.1:2", "127.0.0.1:9")]
    [InlineData("127.0.0.1:1", "127.0.0.1:1,10.0.0.2:1,nonsense", "127.0.0.1:1")]
    public void A_list_counts_unless_it_comes_through_a_tunnel_or_leads_a_key_off_the_machine(
        string named, string told, string believed)
    {
        var known = new KnownGateways([IPEndPoint.Parse(named)]);
        known.Heard(known.Current, new GatewayAnswer(null, null) { Gateways = told });
        Assert.Equal(believed, string.Join(',', known.Listed));
        Assert.False(known.HasJustShrunk);
    }

    [Fact]
    public void The_named_gateway_is_still_asked_when_the_region_no_longer_lists_it()
    {
        var (named, other) = (IPEndPoint.Parse("10.0.0.1:1"), IPEndPoint.Parse("10.0.0.2:1"));
        var known = new KnownGateways([named]);
        known.Heard(named, new GatewayAnswer(null, null) { Gateways = $"{named},{other}" });
        known.Heard(other, new GatewayAnswer(null, null) { Gateways = $"{other}" });
        Assert.Equal([other], known.Listed);
        Assert.Equal([other, named], known.All);
        Assert.True(known.HasJustShrunk);
    }
}
