using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>What belongs to one team does not exist for another, in whichever region it is asked for.</summary>
[Collection(SignedInFleet.Name)]
public sealed class TeamsTests(SignedInFleet fleet)
{
    private const string Spec = """
        {"apiVersion":"lepton.dev/v1","kind":"Task","name":"secret-plan","queue":"night","run":{"command":["true"]},"resources":{"cpus":1,"memory":"1GiB"}}
        """;

    [Theory]
    [InlineData(SignedInFleet.East)]
    [InlineData(SignedInFleet.West)]
    public async Task Another_teams_job_is_not_there(string owner)
    {
        var vision = (await fleet.Key("submitter", "vision")).Token;
        var nlp = (await fleet.Key("submitter", "nlp")).Token;
        var job = await AJob(owner, vision);

        await SignedInFleet.Eventually("its own team to see it", async () =>
            (await fleet.As(vision).ListJobsAsync(new JobFilter())).Items.Any(j => j.Id == job));
        Assert.Equal("secret-plan", (await fleet.As(vision).GetJobAsync(job)).Name);
        foreach (var region in (string[])[SignedInFleet.East, SignedInFleet.West])
        {
            foreach (var (method, path) in Ways(job))
            {
                var (status, body) = await fleet.Answered(new HttpMethod(method), path, nlp, region);
                Assert.True(status is 200 or 404, $"{method} {path} in {region}: {status} {body}");
                if (status != 200) continue;            // it repeats what was asked for
                Assert.DoesNotContain("secret-plan", body, StringComparison.Ordinal);
                Assert.DoesNotContain(job, body, StringComparison.Ordinal);
            }
        }

        Assert.Equal(nameof(JobPhase.Active), (await fleet.As(vision).GetJobAsync(job)).State);       // nothing was cancelled
        Assert.Equal("secret-plan", (await fleet.As((await fleet.Key("operator", "ops")).Token).GetJobAsync(job)).Name);
        Assert.True((await fleet.As(nlp).ListQueuesAsync()).Items.Length > 0, "totals are for everybody");
    }

    [Fact]
    public async Task A_key_for_some_queues_changes_nothing_in_others()
    {
        var night = (await fleet.Key("submitter", "vision", queues: "night")).Token;
        var day = (await fleet.Key("submitter", "vision", queues: "default")).Token;
        var job = await AJob(SignedInFleet.East, night);
        var refusals = new Dictionary<string, Func<ILepton, Task>>
        {
            ["submit"] = l => l.SubmitAsync(Spec, new SubmitOptions()),
            ["cancel job"] = l => l.CancelJobAsync(job, new CancelOptions()),
            ["cancel task"] = l => l.CancelTaskAsync($"{job}/0", new CancelOptions()),
            ["retry"] = l => l.RetryJobAsync(job, new RetryOptions()),
            ["move"] = l => l.MoveTaskAsync($"{job}/0", new MoveOptions(SignedInFleet.West)),
        };
        foreach (var (what, change) in refusals)
        {
            var refused = await Assert.ThrowsAsync<LeptonException>(() => change(fleet.As(day)));
            Assert.True(refused.Code == ProblemCodes.NotAllowed, $"{what}: {refused.Message}");
            Assert.Contains("queue default only; this is night", refused.Message, StringComparison.Ordinal);
        }

        Assert.Equal("secret-plan", (await fleet.As(day).GetJobAsync(job)).Name);                    // it may look
        await fleet.As(night).CancelJobAsync(job, new CancelOptions());
    }

    [Theory]
    [InlineData("vision", true)]
    [InlineData("nlp", false)]
    public async Task A_queue_may_belong_to_teams(string team, bool isTaken)
    {
        var reply = await Submit(SignedInFleet.East, team, "lab");
        Assert.Equal(isTaken, reply.Reply is JobAccepted);
        if (!isTaken) Assert.Equal(RefusalCode.NotAllowed, Assert.IsType<Refused>(reply.Reply).Code);
    }

    [Fact]
    public async Task Says_which_role_is_missing()
    {
        var viewer = (await fleet.Key("viewer", "vision")).Token;
        var refused = await Assert.ThrowsAsync<LeptonException>(() => fleet.As(viewer).SubmitAsync(Spec, new SubmitOptions("k")));
        Assert.Equal((403, ProblemCodes.NotAllowed), (refused.Problem.Status, refused.Code));
        Assert.Contains("needs the role submitter", refused.Message, StringComparison.Ordinal);
        Assert.Contains("has the role viewer", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>The keys of a page's user are worth nothing to pages of others.</summary>
    [Theory]
    [InlineData("Host", "evil.example")]
    [InlineData("Origin", "https://evil.example")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    public async Task Pages_of_others_are_refused_with_a_good_key_too(string header, string value)
    {
        var (status, _) = await fleet.Ask(
            HttpMethod.Get, "/api/v1/jobs", fleet.OwnerKey(SignedInFleet.East), and: r => r.Headers.TryAddWithoutValidation(header, value));
        Assert.Equal(403, status);
    }

    [Fact]
    public async Task The_audit_log_tells_a_look_at_another_teams_job_from_one_at_nothing()
    {
        var job = await AJob(SignedInFleet.East, (await fleet.Key("submitter", "vision")).Token);
        var (nlp, admin) = (await fleet.Key("submitter", "nlp"), fleet.As((await fleet.Key("admin")).Token));
        foreach (var id in (string[])["us-east.01AAAAAAAAAAAAAAAAAAAAAAAA", job])
        {
            Assert.Equal(404, (await fleet.Ask(HttpMethod.Get, $"/api/v1/tasks/{id}/0/logs", nlp.Token)).Status);
        }

        var filter = new AuditFilter { Who = nlp.Key.Name };
        await SignedInFleet.Eventually("the refusal", async () => (await admin.ListAuditAsync(filter)).Total > 0);
        var entry = Assert.Single((await admin.ListAuditAsync(filter)).Items);
        Assert.Equal(("Refused", 404, $"/api/v1/tasks/{job}/0/logs"), (entry.Outcome, entry.Status, entry.Target));
    }

    [Fact]
    public async Task A_body_that_is_too_large_is_refused()
    {
        var (status, _) = await fleet.Ask(
            HttpMethod.Post, "/api/v1/keys", fleet.OwnerKey(SignedInFleet.East), $$"""{"role":"viewer","name":"{{new string('a', 2 << 20)}}"}""");
        Assert.Equal(413, status);
    }

    /// <summary>Every way by which a job or something of it could be reached.</summary>
    private static IEnumerable<(string Method, string Path)> Ways(string job) =>
    [
        ("GET", "/api/v1/jobs?limit=500"), ("GET", "/api/v1/jobs?name=secret-plan"), ("GET", $"/api/v1/jobs?id={job}"), ("GET", "/api/v1/tasks?limit=500"),
        ("GET", $"/api/v1/tasks?job={job}"), ("GET", $"/api/v1/jobs/{job}"), ("GET", "/api/v1/jobs/secret-plan"), ("GET", $"/api/v1/jobs/{job}/progress"),
        ("GET", $"/api/v1/jobs/{job}/goodput"), ("GET", $"/api/v1/jobs/{job}/ends"),
        ("GET", $"/api/v1/job-events?job={job}"), ("GET", "/api/v1/job-events?since=1h"),
        ("GET", $"/api/v1/tasks/{job}/0"), ("GET", $"/api/v1/tasks/{job}"), ("GET", $"/api/v1/tasks/{job}/0/attempts"), ("GET", $"/api/v1/tasks/{job}/0/explain"),
        ("GET", $"/api/v1/tasks/{job}/0/logs"), ("GET", $"/api/v1/tasks/{job}/0/logs?follow=true"), ("GET", $"/api/v1/tasks/{job}/0/outputs/x"),
        ("DELETE", $"/api/v1/jobs/{job}"), ("DELETE", $"/api/v1/tasks/{job}/0"), ("POST", $"/api/v1/jobs/{job}:retry"), ("POST", $"/api/v1/tasks/{job}/0:move?to=eu-west"),
        ("GET", "/api/v1/queues"), ("GET", "/api/v1/regions"), ("GET", "/api/v1/nodes"),
        ("GET", "/api/v1/queues/totals"),
    ];

    /// <summary>The job is told to its machine, as a silo does it: only so a test can choose its owner.</summary>
    private async Task<string> AJob(string owner, string token)
    {
        var (job, reply) = await Submit(owner, (await fleet.As(token).WhoAmIAsync()).Team, "night");
        Assert.IsType<JobAccepted>(reply);
        return job.ToString();
    }

    private async Task<(JobId Job, Reply Reply)> Submit(string owner, string team, string queue)
    {
        var job = new JobId(new RegionId(owner), ApiToken.NewId().ToUpperInvariant().PadLeft(26, '0'));
        var template = new TaskTemplate { Group = "main", Command = ["true"], Demand = new Demand(new Capacity(1000, 1 << 30)) };
        var spec = new JobSpec
        {
            Kind = "Task", Name = "secret-plan", Queue = queue, Tenant = new TenantId(team), Source = Spec,
            Groups = [new TaskGroup("main", 0, 1, template, [], [], [])],
        };
        return (job, await fleet.Tell(Address.Of(job), new SubmitJob(job, spec, "hash")));
    }
}
