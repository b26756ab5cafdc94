using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server.Tests.Cluster;

public sealed class SubmitChecksTests
{
    private const string Spec = """
        {"apiVersion":"lepton.dev/v1","kind":"Task","name":"t","run":{"command":["true"],"secrets":{"TOKEN":"hf"}}}
        """;

    private readonly FakeFleet _fleet = new();

    public SubmitChecksTests()
    {
        _fleet.Answer(Address.Vault(FakeFleet.East), _ => new SecretsKnown(0, [], []));
        var spec = SpecReader.Read(Spec, SpecFormat.Detect, SpecContext.None).Spec!;
        _fleet.Put(FakeFleet.AJob(phase: JobPhase.Failed) with { Spec = spec });
    }

    [Theory]
    [InlineData("submit")]
    [InlineData("dry run")]
    [InlineData("service")]
    [InlineData("retry")]
    [InlineData("changed retry")]
    public async Task Every_way_to_submit_refuses_a_missing_secret(string way)
    {
        var refused = await Assert.ThrowsAsync<LeptonException>(() => Send(way));

        Assert.Equal("run.secrets: team default has no secret 'hf'.", refused.Message);
        Assert.DoesNotContain(_fleet.Asked, asked => asked.Message is SubmitJob or DefineService);
    }

    [Theory]
    [InlineData("submit", "tasks")]
    [InlineData("retry", "retries")]
    public async Task A_repeated_request_gets_its_first_answer_after_the_secret_was_removed(string way, string scope)
    {
        var job = JobIds.FromKey(FakeFleet.East, TenantId.Default, scope, "k");
        _fleet.Answer(Address.Of(job), m => m is SubmitJob ? new JobAccepted(job, 1, true) : FakeFleet.AJob(id: job));

        Assert.True(Assert.IsType<SubmitAccepted>(await Send(way)).Replayed);
    }

    private async Task<object> Send(string way)
    {
        var (client, job, retry) = (_fleet.Client(), FakeFleet.Job.ToString(), new RetryOptions(false, "k"));
        return way switch
        {
            "submit" => await client.SubmitAsync(Spec, new SubmitOptions("k")),
            "dry run" => await client.DryRunAsync(Spec),
            "service" => await client.ApplyServiceAsync(Spec.Replace("Task", "Service", StringComparison.Ordinal)),
            "retry" => await client.RetryJobAsync(job, retry),
            _ => await client.RetryJobAsync(job, retry with { Changes = ["priority=1"] }),
        };
    }
}
