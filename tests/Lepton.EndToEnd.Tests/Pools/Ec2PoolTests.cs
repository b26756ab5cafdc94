using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Pools;

/// <summary>A pool on moto. Nothing boots there, so the test runs an instance's user data itself.</summary>
[LongTier]
public sealed class Ec2PoolTests : IDisposable
{
    private const string SoldOut = "us-east-1a";
    private const string Second = "us-east-1b";

    private readonly PoolRegion _region = new();

    public void Dispose() => _region.Dispose();

    [Fact]
    public async Task Goes_from_no_node_to_a_result_and_back_through_a_stock_out_lost_answers_and_failed_lists()
    {
        Assert.SkipWhen(TestEc2.Missing is not null, TestEc2.Missing ?? "");
        await using var ec2 = await TestEc2.Start();
        var (proxy, listsFail) = (ec2.Proxy, false);
        int Served() => proxy.Seen.Count(seen => seen.Request["Action"] == "RunInstances" && seen.Error is null);
        int Failed(string code) => proxy.Seen.Count(seen => seen.Error == code);

        // While answers are lost, no list tells of the instance either.
        proxy.LosesAnswers = true;
        proxy.Fault = request => request["Action"] switch
        {
            "RunInstances" when request["SubnetId"] == ec2.Subnets[SoldOut] => (500, "InsufficientInstanceCapacity"),
            "DescribeInstances" when listsFail || (proxy.LosesAnswers && Served() > 0) => (503, "Unavailable"),
            _ => null,
        };
        _region.Write(ProviderOn(ec2), $"{SoldOut}, {Second}");
        await _region.StartSilo((TestEc2.NoMetadata, "true"), ("TEST_SECRET_KEY", TestEc2.SecretKey));

        var job = await _region.Submit();
        await _region.Until("a launch to be repeated after its lost answer", () => Served() >= 2);
        proxy.LosesAnswers = false;
        var instance = Assert.Single(await ec2.Instances());
        await File.WriteAllTextAsync(_region.PathOf("user-data"), await ec2.UserDataOf(instance.InstanceId));
        var agent = _region.Run("sh", [_region.PathOf("user-data")]);
        await _region.Until("the task to run", () => File.Exists(_region.PathOf("runs")));
        (var failed, listsFail) = (Failed("Unavailable"), true);
        await _region.Until("lists to fail under the task", () => Failed("Unavailable") >= failed + 2);
        listsFail = false;
        var node = await _region.Finish(job);

        Assert.Equal(1, Failed("InsufficientInstanceCapacity"));
        Assert.Equal((Second, Second), (instance.Placement.AvailabilityZone, node.Labels["zone"]));
        Assert.Equal("running", Assert.Single(await ec2.Instances()).State.Name.Value);

        await _region.ShortenIdleTime();
        await _region.Eventually("a termination", async () => (await ec2.Instances())[0].State.Name != "running");
        Programs.Signal(agent.Id, Programs.SigTerm);        // The instance shuts down.
        await _region.UntilNothingIsLeft();

        Assert.Equal("terminated", Assert.Single(await ec2.Instances()).State.Name.Value);
        Assert.DoesNotContain(TestEc2.SecretKey, _region.Output, StringComparison.Ordinal);
    }

    private string ProviderOn(TestEc2 ec2) => $$$"""
        {spotNotice: '{{{_region.SpotNotice}}}',
        ec2: {region: {{{TestEc2.Region}}}, launchTemplate: {{{TestEc2.Template}}}, endpoint: '{{{ec2.Proxy.Address}}}',
          accessKey: {{{TestEc2.AccessKey}}}, secretKey: 'env:TEST_SECRET_KEY',
          subnets: { {{{SoldOut}}}: {{{ec2.Subnets[SoldOut]}}}, {{{Second}}}: {{{ec2.Subnets[Second]}}} }},
        agent: {systemd: false, powerOff: /bin/true, folder: '{{{_region.Home}}}', program: dotnet,
          arguments: ['{{{Programs.Agent}}}', --cpus, '2', --memory, 1GiB, --devices, 'emulated:1xT4']}}
        """.ReplaceLineEndings(" ");
}
