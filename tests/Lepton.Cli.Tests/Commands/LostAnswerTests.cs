using Lepton.Client;
using Lepton.Fakes;
using Lepton.Model;
using Lepton.Server;

namespace Lepton.Cli.Tests.Commands;

public sealed class LostAnswerTests
{
    [Theory]
    [InlineData("vision", "a-key")]
    [InlineData("default", "")]
    public async Task Names_the_id_that_the_job_has_in_the_team_of_the_caller(string team, string token)
    {
        await using var server = await ApiServer.Start();
        using var spec = CliRun.Spec("{apiVersion: lepton.dev/v1, kind: Task, name: train, run: {command: [work]}}");
        using var interrupt = new CancellationTokenSource();
        server.Lepton.Me = server.Lepton.Me with { Team = team };
        server.Lepton.BeforeSubmit = interrupt.Cancel;

        var run = await CliRun.Of(
            ["--server", server.Address.ToString(), "submit", spec.Path, "--idempotency-key", "us-east/k"],
            "",
            environment: new() { ["LEPTON_TOKEN"] = token },
            interrupted: interrupt.Token);

        var job = JobIds.FromKey(new RegionId("us-east"), new TenantId(team), "tasks", "us-east/k");
        Assert.Equal(130, run.Exit);
        Assert.Contains($"whether the job was accepted as {job}.", run.Err, StringComparison.Ordinal);
    }
}
