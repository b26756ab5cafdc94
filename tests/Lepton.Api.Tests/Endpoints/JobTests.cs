using System.Text.Json;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Api.Tests.Endpoints;

public sealed class JobTests
{
    [Fact]
    public async Task Describes_a_job_with_the_spec_it_came_from()
    {
        await using var server = await ApiServer.Start();
        var job = FakeLepton.AJob("us-east.01AAA");
        server.Lepton.Jobs.Add(job);
        var got = await server.Client.GetJobAsync(job.Id);
        Assert.Equal(JsonSerializer.Serialize(job, LeptonJson.Default.JobDetail), JsonSerializer.Serialize(got, LeptonJson.Default.JobDetail));
        Assert.Contains("kind: Task", got.Spec, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Passes_on_a_wait_for_ends()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Ends = got => got is { Cursor: "c-1", Limit: 0, WaitSeconds: 7, Inline: ["a b", "c&d"] };
        var filter = new EndsFilter { Cursor = "c-1", Limit = 0, WaitSeconds = 7, Inline = ["a b", "c&d"] };
        Assert.True((await server.Client.WaitForEndsAsync("us-east.01AAA", filter)).Complete);
    }

    [Fact]
    public async Task Counts_the_tasks_of_a_job()
    {
        await using var server = await ApiServer.Start();
        var progress = FakeLepton.AProgress("us-east.01AAA") with { Waiting = 9, SecondsLeft = 1.5 };
        server.Lepton.Progress[progress.Job] = progress;
        Assert.Equal(progress, await server.Client.GetProgressAsync(progress.Job));
        await server.Refused(HttpMethod.Get, "/api/v1/jobs/us-east.01B/progress", 404, ProblemCodes.NotFound);
    }

    [Fact]
    public async Task Says_that_there_is_no_such_job()
    {
        await using var server = await ApiServer.Start();
        await server.Refused(HttpMethod.Get, "/api/v1/jobs/us-east.01B", 404, ProblemCodes.NotFound);
    }

    [Fact]
    public async Task Hands_every_filter_of_a_list_on()
    {
        await using var server = await ApiServer.Start();
        var filter = new JobFilter { Name = "x", LiveOnly = true, IdPrefix = "01", Owner = "eu-west", Limit = 9, Cursor = "0" };
        await server.Client.ListJobsAsync(filter);
        Assert.Equal(filter, server.Lepton.LastJobFilter);
    }

    [Theory]
    [InlineData("limit=-1")]
    [InlineData("live=maybe")]
    [InlineData("colour=x")]
    public async Task Refuses_a_parameter_it_cannot_use(string query)
    {
        await using var server = await ApiServer.Start();
        await server.Refused(HttpMethod.Get, $"/api/v1/jobs?{query}", 400, ProblemCodes.BadParameter);
    }

    [Fact]
    public async Task Filters_by_state_label_and_queue()
    {
        await using var server = await ApiServer.Start();
        await server.Get("/api/v1/jobs?state=failed,Active&label=team=nlp&label=a=b&queue=night");
        var filter = server.Lepton.LastJobFilter!;
        Assert.Equal(["Failed", "Active"], filter.States);
        Assert.Equal(("nlp", "b", "night"), (filter.Labels["team"], filter.Labels["a"], filter.Queue));
        await server.Refused(HttpMethod.Get, "/api/v1/jobs?state=running", 400, ProblemCodes.BadParameter);
    }

    [Fact]
    public async Task Cancels_the_tasks_in_some_states()
    {
        await using var server = await ApiServer.Start();
        var accepted = await server.Client.CancelJobAsync("us-east.01AAA", new CancelOptions { States = ["pending"] });
        Assert.Equal((2, "Pending"), (accepted.Tasks, Assert.Single(Assert.Single(server.Lepton.Cancels).Options.States)));
    }

    [Fact]
    public async Task Cancels_all_tasks()
    {
        await using var server = await ApiServer.Start();
        var accepted = await server.Client.CancelJobAsync("us-east.01AAA", new CancelOptions("done", true));
        Assert.Equal(("us-east.01AAA", "Job", true), (accepted.Id, accepted.Kind, accepted.Force));
        Assert.Equal(new CancelOptions("done", true), Assert.Single(server.Lepton.Cancels).Options);
    }
}
