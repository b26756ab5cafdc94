using System.Diagnostics;
using System.Security.Cryptography;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>A program that shows a key at the Orleans gateway may do what the key gives. Here root runs it.</summary>
[Collection(SignedInFleet.Name)]
[IntegrationTier]
public sealed class GatewayKeysTests(SignedInFleet fleet)
{
    private const string Spec = """
        {"apiVersion":"lepton.dev/v1","kind":"Task","name":"next-model","run":{"command":["true"]}}
        """;

    private static readonly string s_nothing = $"{SignedInFleet.East}.{new string('0', 26)}";

    [Theory]
    [InlineData(AccessRoles.Admin)]
    [InlineData(AccessRoles.Submitter)]
    public async Task A_program_goes_on_with_the_key_that_its_provider_gives_next(string role)
    {
        var (first, second) = (await fleet.Key(role), await fleet.Key(role));
        var now = first;
        using var program = new OrleansLepton(SignedInFleet.East, $"{fleet.Gateway(SignedInFleet.East)}")
        {
            TokenProvider = _ => ValueTask.FromResult<string?>(now.Token),
        };
        Assert.Equal(first.Key.Name, (await program.WhoAmIAsync()).Name);

        now = second;
        await fleet.As(fleet.OwnerKey(SignedInFleet.East)).RevokeKeyAsync(first.Key.Id);

        Assert.Equal(second.Key.Name, (await program.WhoAmIAsync()).Name);
        Assert.NotNull(await program.GetVersionAsync());
        Assert.NotNull(await program.ListJobsAsync(new JobFilter()));
    }

    [Fact]
    public async Task A_team_has_its_own_jobs()
    {
        await using var vision = await Program(AccessRoles.Submitter, "vision");
        var options = new SubmitOptions($"{SignedInFleet.East}/{Guid.NewGuid()}");
        var sent = await vision.SubmitAsync(Spec, options);
        var again = await vision.SubmitAsync(Spec, options);
        Assert.Equal((sent.Job, true), (again.Job, again.Replayed));
        Assert.True(JobId.TryParse(sent.Job, out var job));
        var stored = Assert.IsType<JobDescription>(await fleet.Tell(Address.Of(job), new DescribeJob(job)));
        Assert.Equal(new TenantId("vision"), stored.Spec.Tenant);

        await using var nlp = await Program(AccessRoles.Submitter, "nlp");
        foreach (var (what, ask) in Ways())
        {
            var refused = await Assert.ThrowsAsync<LeptonException>(() => ask(nlp, sent.Job));
            var nothing = await Assert.ThrowsAsync<LeptonException>(() => ask(nlp, s_nothing));
            Assert.True(nothing.Code == ProblemCodes.NotFound, $"{what}: {nothing.Message}");
            Assert.True(refused.Code == ProblemCodes.NotFound, $"{what}: {refused.Message}");
        }

        Assert.Empty((await nlp.ListJobsAsync(new JobFilter { Name = "next-model" })).Items);
        Assert.Empty((await nlp.ListTasksAsync(new TaskFilter { JobName = "next-model" })).Items);

        await using var ops = await Program(AccessRoles.Operator, "ops");
        Assert.Equal("next-model", (await ops.GetJobAsync(sent.Job)).Name);
        Assert.NotNull((await ops.GetGrainAsync("Job", sent.Job)).Kind);

        Assert.Equal(nameof(JobPhase.Active), (await vision.GetJobAsync(sent.Job)).State);
        await vision.CancelJobAsync(sent.Job, new CancelOptions());
        await SignedInFleet.Eventually(
            "the end", async () => (await vision.GetJobAsync(sent.Job)).State == nameof(JobPhase.Cancelled));
    }

    [Fact]
    public async Task A_team_has_its_own_secrets_and_files()
    {
        var key = (await fleet.Key(AccessRoles.Submitter, "vision")).Token;
        await using var vision = Program(key);
        await using var nlp = await Program(AccessRoles.Submitter, "nlp");
        await vision.SetSecretAsync(new NewSecret { Name = "gateway", Value = "x" });
        Assert.Contains((await vision.ListSecretsAsync()).Items, s => s.Name == "gateway");
        Assert.DoesNotContain((await nlp.ListSecretsAsync()).Items, s => s.Name == "gateway");
        Assert.Equal(ProblemCodes.NotFound, await Refusal(() => nlp.RemoveSecretAsync("gateway")));
        await vision.RemoveSecretAsync("gateway");

        var content = RandomNumberGenerator.GetBytes(100);
        var hash = Convert.ToHexStringLower(SHA256.HashData(content));
        var (status, _) = await fleet.Ask(
            HttpMethod.Put,
            "/" + DataRoutes.ArtifactPath(hash),
            key,
            and: request => request.Content = new ByteArrayContent(content));
        Assert.Equal(200, status);
        var spec = Spec.Replace("\"run\"", $"\"files\":\"artifact:{hash}\",\"run\"", StringComparison.Ordinal);
        Assert.Equal(ProblemCodes.InvalidSpec, await Refusal(() => nlp.SubmitAsync(spec, new SubmitOptions())));
        await vision.CancelJobAsync((await vision.SubmitAsync(spec, new SubmitOptions())).Job, new CancelOptions());
    }

    [Fact]
    public async Task A_role_may_do_what_it_may_elsewhere()
    {
        await using var viewer = await Program(AccessRoles.Viewer, "vision");
        var who = await viewer.WhoAmIAsync();
        Assert.Equal((AccessRoles.Viewer, "vision"), (who.Role, who.Team));
        Assert.Equal(ProblemCodes.NotAllowed, await Refusal(() => viewer.SubmitAsync(Spec, new SubmitOptions())));

        await using var submitter = await Program(AccessRoles.Submitter, "vision");
        foreach (var kind in (string[])["Region", "Access", "Vault"])
        {
            var code = await Refusal(() => submitter.GetGrainAsync(kind, SignedInFleet.East));
            Assert.Equal(ProblemCodes.NotAllowed, code);
        }
    }

    [Fact]
    public async Task A_key_that_is_none_lets_nobody_in()
    {
        await using var forged = Program("lep_forged_0000");
        var refused = await Assert.ThrowsAsync<LeptonException>(() => forged.ListRegionsAsync());
        Assert.Equal(ProblemCodes.NotAllowed, refused.Code);
        Assert.Contains("is not known here", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AccessRoles.Submitter)]
    [InlineData(AccessRoles.Admin)]
    public async Task A_revoked_key_ends_with_the_next_call(string role)
    {
        var made = await fleet.Key(role);
        await using var program = Program(made.Token);
        await program.ListSecretsAsync();
        await fleet.As(fleet.OwnerKey(SignedInFleet.East)).RevokeKeyAsync(made.Key.Id);
        var refused = await Assert.ThrowsAsync<LeptonException>(() => program.ListSecretsAsync());
        Assert.Contains("was revoked at", refused.Message, StringComparison.Ordinal);

        await using var late = Program(made.Token);
        refused = await Assert.ThrowsAsync<LeptonException>(() => late.ListSecretsAsync());
        Assert.Contains("was revoked at", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_admin_is_known_by_name()
    {
        var made = await fleet.Key(AccessRoles.Admin, "platform");
        await using var admin = Program(made.Token);
        var who = await admin.WhoAmIAsync();
        Assert.Equal((made.Key.Name, "platform", AccessRoles.Admin), (who.Name, who.Team, who.Role));

        var job = (await admin.SubmitAsync(Spec, new SubmitOptions())).Job;
        Assert.True(JobId.TryParse(job, out var id));
        var stored = Assert.IsType<JobDescription>(await fleet.Tell(Address.Of(id), new DescribeJob(id)));
        Assert.Equal(new TenantId("platform"), stored.Spec.Tenant);
        await admin.CancelJobAsync(job, new CancelOptions());

        var filter = new AuditFilter { Who = made.Key.Name, Call = nameof(CancelJob), Region = SignedInFleet.East };
        IReadOnlyList<AuditEntry> noted = [];
        await SignedInFleet.Eventually(
            "a note of it", async () => (noted = (await admin.ListAuditAsync(filter)).Items).Count > 0);
        var note = Assert.Single(noted);
        Assert.Equal(($"/api/v1/jobs/{job}", "Done", "platform"), (note.Target, note.Outcome, note.Team));

        Assert.Contains((await admin.ListKeysAsync()).Items, key => key.Id == made.Key.Id);
    }

    /// <summary>The owner's program has no key, and that which the gateway lends is new at each start.</summary>
    [Fact]
    public async Task A_region_that_restarts_is_found_again()
    {
        var key = (await fleet.Key(AccessRoles.Submitter, "vision")).Token;
        var gateway = fleet.Gateway(SignedInFleet.West).ToString();
        await using var program = new OrleansLepton(SignedInFleet.West, gateway, key);
        await using var owners = new OrleansLepton(SignedInFleet.West, gateway);
        Assert.Equal("vision", (await program.WhoAmIAsync()).Team);
        Assert.Equal(AccessRoles.Admin, (await owners.WhoAmIAsync()).Role);
        await fleet.Stop(SignedInFleet.West);
        var (since, asked) = (Stopwatch.StartNew(), program.WhoAmIAsync());
        var ended = asked.ContinueWith(_ => since.Elapsed, TaskScheduler.Default);
        await fleet.Start(SignedInFleet.West);

        // A call waits ten seconds for its region. On a machine where the start takes longer, the next one finds it.
        if (await ended >= TimeSpan.FromSeconds(10) && asked.IsFaulted) asked = program.WhoAmIAsync();
        Assert.Equal("vision", (await asked).Team);
        Assert.Equal(AccessRoles.Admin, (await owners.WhoAmIAsync()).Role);
    }

    /// <summary>Everything by which a program reaches a job or something of it.</summary>
    private static Dictionary<string, Func<ILepton, string, Task>> Ways() => new()
    {
        ["job"] = (lepton, job) => lepton.GetJobAsync(job),
        ["ends"] = (lepton, job) => lepton.WaitForEndsAsync(job, new EndsFilter()),
        ["goodput"] = (lepton, job) => lepton.GetGoodputAsync(job),
        ["progress"] = (lepton, job) => lepton.GetProgressAsync(job),
        ["task"] = (lepton, job) => lepton.GetTaskAsync($"{job}/0"),
        ["explain"] = (lepton, job) => lepton.ExplainAsync($"{job}/0"),
        ["log"] = (lepton, job) => lepton.ReadLogAsync($"{job}/0", new LogRead()),
        ["output"] = (lepton, job) => lepton.OpenOutputAsync($"{job}/0", "model"),
        ["metrics"] = (lepton, job) => lepton.GetMetricsAsync($"{job}/0", new MetricFilter()),
        ["cancel job"] = (lepton, job) => lepton.CancelJobAsync(job, new CancelOptions()),
        ["cancel task"] = (lepton, job) => lepton.CancelTaskAsync($"{job}/0", new CancelOptions()),
        ["retry"] = (lepton, job) => lepton.RetryJobAsync(job, new RetryOptions()),
        ["move"] = (lepton, job) => lepton.MoveTaskAsync($"{job}/0", new MoveOptions(SignedInFleet.West)),
    };

    private static async Task<string> Refusal(Func<Task> call) =>
        (await Assert.ThrowsAsync<LeptonException>(call)).Code;

    private async Task<OrleansLepton> Program(string role, string team) => Program((await fleet.Key(role, team)).Token);

    private OrleansLepton Program(string key) =>
        new(SignedInFleet.East, fleet.Gateway(SignedInFleet.East).ToString(), key);
}
