using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class DevTests
{
    private const string Job = "us-east.01J00000000000000000000000";

    [Theory]
    [InlineData("LeaseExpired", true)]
    [InlineData("NodeLost", true)]
    [InlineData("Preempted", false)]
    public async Task Warns_when_a_workspace_has_restarted_without_the_last_save_of_its_node(string end, bool warns)
    {
        await using var server = await ApiServer.Start();
        var task = FakeLepton.ATask($"{Job}/0", "Failed", attempt: 2);
        server.Lepton.Jobs.Add(FakeLepton.AJob(Job));
        server.Lepton.Tasks.Add(task with { Attempts = [task.Attempts[0] with { End = end }, task.Attempts[1]] });

        var run = await CliRun.Of(server, "dev", "train");

        Assert.Contains("train has ended", run.Err, StringComparison.Ordinal);
        Assert.Equal(warns, run.Err.Contains("because us-east/n01 stopped answering", StringComparison.Ordinal));
    }
}
