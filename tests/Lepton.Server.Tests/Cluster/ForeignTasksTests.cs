using Lepton.Client.Wire;

namespace Lepton.Server.Tests.Cluster;

public sealed class ForeignTasksTests
{
    private const string Own = "us-east.01AAAAAAAAAAAAAAAAAAAAAAAA";
    private const string Other = "eu-west.01BBBBBBBBBBBBBBBBBBBBBBBB";

    [Theory]
    [InlineData($"job {Other} is copying its inputs to eu-west", $"job {Other} is copying its inputs to eu-west")]
    [InlineData($"held for job {Other}", "held for another job")]
    public void Names_the_job_that_copies_its_inputs(string text, string shown) => Assert.Equal(
        shown,
        ForeignTasks.Hide(new TaskExplanation
        {
            Task = $"{Own}/0", State = "Pending", Evidence = text, Next = [], Regions = [], EvaluatedAt = default,
        }).Evidence);

    [Fact]
    public void Names_tasks_of_its_own_job_only()
    {
        var hidden = ForeignTasks.Hide(new TaskExplanation
        {
            Task = $"{Own}/0",
            State = "Pending",
            Evidence = $"preempted for {Other}/17 of priority 90; {Own}/1 runs",
            Next = [$"wait for {Other}/17#2"],
            Regions = [],
            EvaluatedAt = DateTimeOffset.UnixEpoch,
        });
        Assert.Equal($"preempted for another task of priority 90; {Own}/1 runs", hidden.Evidence);
        Assert.Equal("wait for another task", Assert.Single(hidden.Next));
    }
}
