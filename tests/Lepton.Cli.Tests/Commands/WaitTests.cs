using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class WaitTests
{
    [Fact]
    public async Task Waits_for_all_and_tells_each_when_it_is_over()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Jobs.Add(FakeLepton.AJob("us-east.01AAA"));
        server.Lepton.Jobs.Add(FakeLepton.AJob("us-east.01BBB", "Failed"));
        server.Lepton.Tasks.Add(FakeLepton.ATask("us-east.01CCC/3", "Succeeded"));
        var asked = 0;
        server.Lepton.BeforeGet = () =>
        {
            if (Interlocked.Increment(ref asked) == 6) server.Lepton.Jobs[0] = FakeLepton.AJob("us-east.01AAA", "Succeeded");
        };
        var run = await CliRun.Of(server, "wait", "us-east.01AAA", "us-east.01BBB", "us-east.01CCC/3", "-o", "name");
        Assert.Equal(8, run.Exit);
        Assert.Equal(["us-east.01AAA", "us-east.01BBB", "us-east.01CCC/3"], run.Lines.Order());
        Assert.Equal("us-east.01AAA", run.Lines[^1]);
        Assert.Equal(0, (await CliRun.Of(server, "wait", "us-east.01AAA", "us-east.01CCC/3")).Exit);
    }

    [Fact]
    public async Task The_server_tells_the_end_of_a_job()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Jobs.Add(FakeLepton.AJob("us-east.01AAA"));
        server.Lepton.Ends = filter =>
        {
            server.Lepton.Jobs[0] = FakeLepton.AJob("us-east.01AAA", filter.WaitSeconds > 0 ? "Succeeded" : "Failed");
            return true;
        };

        Assert.Equal(0, (await CliRun.Of(server, "wait", "us-east.01AAA", "--timeout", "2m")).Exit);
    }
}
