using Lepton.Client.Wire;

namespace Lepton.Server.Tests.Cluster;

public sealed class QueueTests
{
    private readonly FakeFleet _fleet = new();

    [Fact]
    public async Task Lists_the_queues_of_all_regions_and_names_who_is_missing()
    {
        _fleet.Silent.Add(FakeFleet.South);
        var page = await _fleet.Client().ListQueuesAsync();
        Assert.Equal([("us-east", "nlp"), ("eu-west", "nlp")], page.Items.Select(q => (q.Region, q.Name)));
        Assert.Equal((true, "ap-south"), (page.Truncated, page.Missing!.Value.Single().Region));
        var queue = page.Items[0];
        Assert.Equal(("lab", 2, 0.5, 7, FakeFleet.Noon.AddMinutes(-3)), (queue.Parent, queue.Weight, queue.Share, queue.Waiting, queue.OldestWaitingSince));
        Assert.Equal(new QueueAmount { Kind = "cpu", Held = 4000, Quota = 1000, Most = 8000, Borrowed = 3000 }, queue.Amounts.Single());
    }

    [Fact]
    public async Task Lists_those_of_one_region()
    {
        var page = await _fleet.Client().ListQueuesAsync("eu-west");
        Assert.Equal(["eu-west"], page.Items.Select(q => q.Region));
        Assert.Equal(ProblemCodes.NotFound, (await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().ListQueuesAsync("mars"))).Code);
    }
}
