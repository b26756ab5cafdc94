using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

/// <summary>What is asked in somebody's name is theirs, and what is not theirs does not exist for them.</summary>
public sealed class CallerTests
{
    private const string Spec = """
        {"apiVersion":"lepton.dev/v1","kind":"Task","name":"train","run":{"command":["true"]},"resources":{"cpus":2,"memory":"2GiB"}}
        """;

    private static readonly Caller Nlp = new(new TenantId("nlp"), "ada", []);

    private readonly FakeFleet _fleet = new();

    public static TheoryData<string> Reads() => ["get", "cancel", "task", "cancel task", "explain", "log"];

    [Fact]
    public async Task Submits_for_the_callers_team()
    {
        var job = JobIds.FromKey(FakeFleet.East, Nlp.Team, "tasks", "k");
        _fleet.Answer(Address.Of(job), m => m is SubmitJob s ? new JobAccepted(s.Job, 1, false) : null);
        var accepted = await _fleet.Client().For(Nlp).SubmitAsync(Spec, new SubmitOptions("k"));
        Assert.Equal(job.ToString(), accepted.Job);
        Assert.Equal(Nlp.Team, _fleet.Asked.Select(a => a.Message).OfType<SubmitJob>().Single().Spec.Tenant);
    }

    [Theory]
    [MemberData(nameof(Reads))]
    public async Task Knows_no_job_of_another_team(string call)
    {
        _fleet.Put(FakeFleet.AJob());
        var refused = await Assert.ThrowsAsync<LeptonException>(() => Call(_fleet.Client().For(Nlp), call));
        Assert.Equal(ProblemCodes.NotFound, refused.Code);
        Assert.DoesNotContain(_fleet.Asked, a => a.Message is CancelJob or CancelOne or ExplainTask);
    }

    [Theory]
    [MemberData(nameof(Reads))]
    public async Task Shows_an_operator_the_jobs_of_every_team(string call)
    {
        _fleet.Put(FakeFleet.AJob());
        await Call(_fleet.Client().For(Nlp with { Roles = [Caller.Operator] }), call);
    }

    [Fact]
    public async Task Lists_the_work_of_the_callers_team_and_names_the_regions_left_out()
    {
        var client = _fleet.Client().For(Nlp);
        var jobs = await client.ListJobsAsync(new JobFilter());
        await client.ListTasksAsync(new TaskFilter());
        Assert.Equal(Nlp.Team, Assert.Single(_fleet.JobQueries).Team);
        Assert.Equal(Nlp.Team, Assert.Single(_fleet.TaskQueries).Team);
        Assert.Equal(["eu-west", "ap-south"], jobs.Missing!.Value.Select(m => m.Region));
        Assert.Contains("in the name of ada", jobs.Missing!.Value[0].Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_everything_where_nobody_signs_in()
    {
        await _fleet.Client().ListJobsAsync(new JobFilter { Owner = "us-east" });
        await _fleet.Client().ListTasksAsync(new TaskFilter { Owner = "us-east" });
        Assert.Null(Assert.Single(_fleet.JobQueries).Team);
        Assert.Null(Assert.Single(_fleet.TaskQueries).Team);
    }

    [Fact]
    public async Task Says_who_cancelled()
    {
        _fleet.Put(FakeFleet.AJob());
        await _fleet.Client().For(new Caller(TenantId.Default, "ada", [])).CancelJobAsync(FakeFleet.Job.ToString(), new CancelOptions());
        await _fleet.Client().CancelJobAsync(FakeFleet.Job.ToString(), new CancelOptions());
        Assert.Equal(["cancelled by ada", "cancelled"], _fleet.Asked.Select(a => a.Message).OfType<CancelJob>().Select(c => c.Reason));
    }

    private static Task Call(ClusterLepton client, string call)
    {
        var job = FakeFleet.Job.ToString();
        return call switch
        {
            "get" => client.GetJobAsync(job),
            "cancel" => client.CancelJobAsync(job, new CancelOptions()),
            "task" => client.GetTaskAsync(job),
            "cancel task" => client.CancelTaskAsync(job, new CancelOptions()),
            "explain" => client.ExplainAsync(job),
            _ => client.ReadLogAsync(job, new LogRead()),
        };
    }
}
