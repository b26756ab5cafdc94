using Lepton.Cloud.Ec2;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Cloud.Tests.Ec2;

[IntegrationTier]
public sealed class Ec2ProviderTests(Moto moto) : ProviderContract, IClassFixture<Moto>, IDisposable
{
    private Ec2Provider? _provider;

    /// <summary>One zone is named by its subnet, and the other by itself.</summary>
    private protected override IMachineProvider Provider => _provider ??= new(new()
    {
        Region = TestEc2.Region,
        LaunchTemplate = TestEc2.Template,
        Subnets = new Dictionary<string, string> { [Orders.Zone] = Ec2.Subnets[Orders.Zone] },
        Endpoint = Ec2.Proxy.Address,
        Keys = (TestEc2.AccessKey, TestEc2.SecretKey),
    });

    private TestEc2 Ec2
    {
        get
        {
            Assert.SkipWhen(moto.Ec2 is null, TestEc2.Missing ?? "");
            return moto.Ec2;
        }
    }

    public void Dispose()
    {
        _provider?.Dispose();
        if (moto.Ec2?.Proxy is not { } proxy) return;
        (proxy.Fault, proxy.LosesAnswers, proxy.PageSize) = (_ => null, false, null);
        proxy.Seen.Clear();
    }

    [Fact]
    public async Task Spot_prices_are_read_once_in_ten_minutes()
    {
        var (now, type) = (DateTimeOffset.UnixEpoch.AddYears(57), Orders.Of(Scope, "gpu-1").Offer.Type);

        var prices = await Provider.SpotPrices([type], now, CancellationToken.None);
        var again = await Provider.SpotPrices([type], now.AddMinutes(9), CancellationToken.None);

        Assert.Contains(prices, price => price.Type == type && price.Zone == Orders.Zone);
        Assert.Equal(prices, again);
        Assert.Equal("DescribeSpotPriceHistory", Assert.Single(Ec2.Proxy.Seen).Request["Action"]);
    }

    [Fact]
    public async Task A_spot_instance_has_the_user_data_and_never_comes_back()
    {
        var order = Orders.Of(Scope, "gpu-1", market: Market.Spot);

        var id = await Launched(order);

        var request = Assert.Single(Ec2.Proxy.Seen).Request;
        Assert.Equal(order.Agent.UserData, await Ec2.UserDataOf(id));
        Assert.Equal("terminate", request["InstanceInitiatedShutdownBehavior"]);
        Assert.Equal("one-time", request["InstanceMarketOptions.SpotOptions.SpotInstanceType"]);
        Assert.Equal(Ec2.Subnets[Orders.Zone], request["SubnetId"]);
    }

    [Theory]
    [InlineData(500, "InsufficientInstanceCapacity", "NoCapacity")]
    [InlineData(400, "Unsupported", "NoCapacity")]
    [InlineData(400, "VcpuLimitExceeded", "Quota")]
    [InlineData(400, "MaxSpotInstanceCountExceeded", "Quota")]
    [InlineData(403, "UnauthorizedOperation", "Refused")]
    [InlineData(400, "InvalidLaunchTemplateName.NotFoundException", "Refused")]
    [InlineData(503, "RequestLimitExceeded", "Unknown")]
    [InlineData(500, "InternalError", "Unknown")]
    public async Task An_error_is_told_by_its_kind_after_one_request(int status, string code, string outcome)
    {
        Ec2.Proxy.Fault = _ => (status, code);

        var answer = await Provider.Launch(Orders.Of(Scope, "gpu-1"), CancellationToken.None);

        Assert.Equal((outcome, $"{code}: The test wants it so."), ($"{answer.Outcome}", answer.Text));
        Assert.Single(Ec2.Proxy.Seen);
    }

    [Fact]
    public async Task After_a_lost_answer_a_launch_with_another_invitation_finds_the_first_instance()
    {
        var (first, second) = (Orders.Of(Scope, "gpu-1"), Orders.Of(Scope, "gpu-1"));
        Ec2.Proxy.LosesAnswers = true;
        await Assert.ThrowsAnyAsync<Exception>(() => Provider.Launch(first, CancellationToken.None));
        Ec2.Proxy.LosesAnswers = false;
        Ec2.Proxy.Fault = _ => (403, "UnauthorizedOperation");
        Assert.Equal(ProviderOutcome.Unknown, (await Provider.Launch(second, CancellationToken.None)).Outcome);
        Ec2.Proxy.Fault = _ => null;

        var id = await Launched(second);

        Assert.Equal(id, Assert.Single(await Listed(Scope)).Id);
        Assert.Equal(first.Agent.UserData, await Ec2.UserDataOf(id));
    }

    [Fact]
    public async Task A_list_has_all_its_pages_or_is_none()
    {
        foreach (var name in (string[])["gpu-1", "gpu-2", "gpu-3"]) await Launched(Orders.Of(Scope, name));
        Ec2.Proxy.PageSize = 2;
        Assert.Equal(3, (await Listed(Scope)).Count);

        Ec2.Proxy.Fault = request => request.ContainsKey("NextToken") ? (500, "InternalError") : null;

        Assert.IsType<ProviderAnswer>(await Provider.List(Scope, CancellationToken.None));
    }

    [Fact]
    public async Task A_stopped_instance_is_listed_and_terminated()
    {
        var id = await Launched(Orders.Of(Scope, "gpu-1"));
        await Ec2.Client.StopInstancesAsync(new([id]));
        Assert.Single(await Listed(Scope));

        await Terminated(Scope, "gpu-1");

        Assert.Equal("terminated", (await Ec2.Instances()).Single(one => one.InstanceId == id).State.Name.Value);
    }

    private protected override void SellOut(string zone) => Ec2.Proxy.Fault = request =>
        request.GetValueOrDefault("SubnetId") == Ec2.Subnets[zone] ? (500, "InsufficientInstanceCapacity") : null;

    private protected override void BreakLists() => Ec2.Proxy.Fault = _ => (503, "Unavailable");
}
