using System.Collections.Immutable;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>A secret goes to the tasks of its team, in every region, and to nobody else.</summary>
[Collection(SignedInFleet.Name)]
public sealed class SecretsTests(SignedInFleet fleet)
{
    private const string Value = "correct horse battery staple";

    [Theory]
    [InlineData(SignedInFleet.East)]
    [InlineData(SignedInFleet.West)]
    public async Task A_task_gets_the_secrets_of_its_team_where_it_runs(string region)
    {
        await fleet.As((await fleet.Key("submitter", "vision")).Token).SetSecretAsync(new NewSecret { Name = "hf-token", Value = Value });
        var machine = fleet.Services(region).GetRequiredService<IMachineKey>().Token;
        var ours = await Running(region, "vision");
        await SignedInFleet.Eventually(
            "the region to be able to read it", async () => (await Ask(ours, machine, region)).Status != 503);
        Assert.Equal($$"""{"HF_TOKEN":"{{Value}}"}""", (await Ask(ours, machine, region)).Body);

        var (theirs, status) = (await Running(region, "nlp"), 0);       // another team has none of that name
        await SignedInFleet.Eventually(
            "all regions to answer", async () => (status = (await Ask(theirs, machine, region)).Status) != 503);
        Assert.Equal(409, status);
        Assert.Equal(404, (await Ask(ours with { Number = 2 }, machine, region)).Status);                   // no such run
        Assert.Equal(403, (await Ask(ours, (await fleet.Key("admin")).Token, region)).Status);              // people never
        Assert.Equal(401, (await Ask(ours, null, region)).Status);
    }

    [Fact]
    public async Task The_members_of_a_batch_script_share_a_key_that_changes_with_each_start_and_job()
    {
        var machine = fleet.Services(SignedInFleet.East).GetRequiredService<IMachineKey>().Token;
        var job = NewJob(SignedInFleet.East);

        string[] keys = [await Key(job, 0, 1), await Key(job, 1, 1), await Key(job, 2, 2), await Key(null, 0, 1)];

        Assert.Matches("""^{"LEPTON_GANG_KEY":"[0-9a-f]{64}"}$""", keys[0]);
        Assert.Equal(keys[0], keys[1]);
        Assert.Distinct(keys[1..]);

        async Task<string> Key(JobId? of, int index, long start)
        {
            var task = new TaskId(of ?? NewJob(SignedInFleet.East), index);
            var attempt = await Running(SignedInFleet.East, "vision", task, run => run with
            {
                Gang = new GangRun(0, [0, 1, 2], new Epoch(1), start),
                Template = run.Template with { Command = ["lepton-sbatch", "sh"], Script = "true", Secrets = null },
            });
            return (await Ask(attempt, machine, SignedInFleet.East)).Body;
        }
    }

    [Fact]
    public async Task Nobody_reads_it_again()
    {
        var key = await fleet.Key("submitter", "vision");
        await fleet.As(key.Token).SetSecretAsync(new NewSecret { Name = "db", Value = Value });
        var owner = fleet.OwnerKey(SignedInFleet.East);
        foreach (var path in (string[])["/api/v1/secrets", $"/api/v1/grains/vault/{SignedInFleet.East}", "/api/v1/audit?call=SetSecret"])
        {
            var (status, body) = await fleet.Ask(HttpMethod.Get, path, owner);
            Assert.Equal(200, status);
            Assert.DoesNotContain(Value, body, StringComparison.Ordinal);
            Assert.DoesNotContain("cipher", body, StringComparison.OrdinalIgnoreCase);
        }

        Assert.DoesNotContain(Value, new NewSecret { Name = "db", Value = Value }.ToString(), StringComparison.Ordinal);
        SignedInFleet.IsOnlyMine(Path.Combine(Path.GetDirectoryName(fleet.OwnerFile(SignedInFleet.East))!, "secrets-key.pem"));
    }

    [Fact]
    public async Task Teams_have_secrets_of_their_own()
    {
        var vision = fleet.As((await fleet.Key("submitter", "vision")).Token);
        var nlp = fleet.As((await fleet.Key("submitter", "nlp")).Token);
        await vision.SetSecretAsync(new NewSecret { Name = "mine", Value = "x" });
        Assert.DoesNotContain((await nlp.ListSecretsAsync()).Items, s => s.Name == "mine");
        Assert.Equal(ProblemCodes.NotFound, await Refusal(() => nlp.RemoveSecretAsync("mine")));
        Assert.Equal(ProblemCodes.NotAllowed, await Refusal(() => nlp.RemoveSecretAsync("mine", "vision")));
        Assert.Equal(ProblemCodes.NotAllowed, await Refusal(() => nlp.ListSecretsAsync("vision")));
        Assert.Equal(ProblemCodes.NotAllowed, await Refusal(() => nlp.SetSecretAsync(new NewSecret { Name = "mine", Value = "y", Team = "vision" })));

        var spec = """{"apiVersion":"lepton.dev/v1","kind":"Task","name":"t","run":{"command":["true"],"secrets":{"TOKEN":"mine"}}}""";
        var refused = await Assert.ThrowsAsync<LeptonException>(() => nlp.SubmitAsync(spec, new SubmitOptions("s")));
        Assert.Equal((ProblemCodes.InvalidSpec, "run.secrets: team nlp has no secret 'mine'."), (refused.Code, refused.Message));

        await vision.RemoveSecretAsync("mine");
        Assert.DoesNotContain((await vision.ListSecretsAsync()).Items, s => s.Name == "mine");
    }

    private Task<(int Status, string Body)> Ask(AttemptId attempt, string? token, string region) =>
        fleet.Ask(HttpMethod.Get, "/" + DataRoutes.SecretsPath(attempt), token, region: region);

    private static async Task<string> Refusal(Func<Task> call) => (await Assert.ThrowsAsync<LeptonException>(call)).Code;

    private static JobId NewJob(string region) =>
        new(new(region), ApiToken.NewId().ToUpperInvariant().PadLeft(26, '0'));

    /// <summary>The record of a task that runs in a region, as its machine would have written it.</summary>
    private async Task<AttemptId> Running(
        string region, string team, TaskId? given = null, Func<RunSpec, RunSpec>? change = null)
    {
        var id = new RegionId(region);
        var task = given ?? new TaskId(NewJob(region), 0);
        var template = new TaskTemplate
        {
            Group = "main",
            Command = ["true"],
            Demand = new Demand(new Capacity(1000, 1 << 30)),
            Secrets = ImmutableSortedDictionary<string, string>.Empty.Add("HF_TOKEN", "hf-token"),
        };
        var now = DateTimeOffset.UtcNow;
        var row = new TaskRow
        {
            Task = task, Tenant = new TenantId(team), Name = "t", Phase = TaskPhase.Running, Attempt = 1, SubmittedAt = now,
            Attempts = [new AttemptRecord(1, id, new NodeId(id, "n01"), now, null)],
            Run = new RunSpec(task, "t", new TenantId(team), template, 0, null, ImmutableSortedDictionary<string, string>.Empty, [], 50, now),
        };
        if (change is not null) row = row with { Run = change(row.Run) };
        Assert.NotNull(await fleet.Services(region).GetRequiredService<IRegionStore>().Write([new RowWrite(row.Key, 0, new StoredMachine(row, []))], default));
        return new AttemptId(task, 1);
    }
}
