using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server.Tests.Cluster;

public sealed class RetryTests
{
    private readonly FakeFleet _fleet = new();

    private JobDescription Put(JobPhase phase, RegionId? owner = null)
    {
        var job = FakeFleet.AJob(24, phase, new JobId(owner ?? FakeFleet.East, "01AAAAAAAAAAAAAAAAAAAAAAAA"));
        _fleet.Put(job);
        return job;
    }

    private JobId PutTraining(string? path)
    {
        var job = Put(JobPhase.Failed);
        var group = job.Spec.Groups[0];
        var template = group.Template with { CheckpointEvery = TimeSpan.FromMinutes(1), CheckpointPath = path };
        _fleet.Put(job with { Spec = job.Spec with { Groups = [group with { Template = template }] } });
        TakesJobsUnder("k");
        return job.Job;
    }

    private SubmitJob Sent() => _fleet.Asked.Select(a => a.Message).OfType<SubmitJob>().Single();

    private void TakesJobsUnder(string key)
    {
        var next = JobIds.FromKey(FakeFleet.East, TenantId.Default, "retries", key);
        _fleet.Answer(Address.Of(next), m => m is SubmitJob s ? new JobAccepted(s.Job, s.Spec.TaskCount, false) : null);
    }

    [Fact]
    public async Task Submits_the_same_spec_and_takes_over_what_succeeded()
    {
        var job = Put(JobPhase.Failed);
        TakesJobsUnder("k");
        _fleet.Retried = new RetryStart(new EarlierJob(job.Job) { Done = [new TaskRange(0, 21)] }, []);

        var accepted = await _fleet.Client().RetryJobAsync(job.Job.ToString(), new RetryOptions(OnlyFailed: true, "k"));

        Assert.Equal((24, 21, job.Job.ToString()), (accepted.Tasks, accepted.TakenOver, accepted.RetryOf));
        Assert.Equal((job.Spec.Source, 21), (Sent().Spec.Source, Sent().Spec.Earlier!.Count));
    }

    [Theory]
    [InlineData(false, null, 0, "--resume")]
    [InlineData(false, true, 1, "^$")]
    [InlineData(true, null, 1, "--from-scratch")]
    [InlineData(true, false, 0, "^$")]
    public async Task Resumes_or_begins_anew_and_offers_the_other(bool failed, bool? resume, int resumed, string note)
    {
        var job = PutTraining(path: null);
        var earlier = new EarlierJob(job) { Done = [new TaskRange(0, 21)] };
        _fleet.Retried = new RetryStart(earlier with { Checkpoints = earlier.Checkpoints.Add(22, "us-east/a") }, []);

        var accepted = await _fleet.Client().RetryJobAsync(job.ToString(), new(failed, "k") { Resume = resume });

        Assert.Equal((resumed, resumed), (accepted.Resumed, Sent().Spec.Earlier!.Checkpoints.Count));
        Assert.Equal(failed ? 21 : 0, accepted.TakenOver);
        Assert.Matches(note, string.Concat(accepted.Notes ?? []));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_older_table_keeps_its_row_numbers_if_results_are_taken_over(bool onlyFailed)
    {
        const string Text = """
            apiVersion: lepton.dev/v1
            kind: Job
            name: rows
            tasks:
              - {name: a, run: [x], outputs: [x]}
              - {name: b, run: [x], dependsOn: a, map: {csv: '${outputs.a}/x'}}
            """;
        var (job, spec) = (Put(JobPhase.Failed), SpecReader.Read(Text, SpecFormat.Detect, SpecContext.None).Spec!);
        var older = spec.Groups[1].Template with { Map = spec.Groups[1].Template.Map! with { Table = null } };
        spec = spec with { Groups = [spec.Groups[0], spec.Groups[1] with { Template = older }] };
        _fleet.Put(job with { Spec = spec });
        TakesJobsUnder("k");

        await _fleet.Client().RetryJobAsync(job.Job.ToString(), new(onlyFailed, "k") { Changes = ["priority=1"] });

        Assert.Equal(onlyFailed, Sent().Spec.Groups[1].Template.Map!.Table is null);
    }

    [Fact]
    public async Task Cannot_begin_anew_in_the_same_folder_of_a_volume()
    {
        var job = PutTraining("scratch/run").ToString();

        var refused = await Assert.ThrowsAsync<LeptonException>(
            () => _fleet.Client().RetryJobAsync(job, new(false, "k") { Resume = false }));

        Assert.Contains("scratch/run", refused.Message, StringComparison.Ordinal);
        Assert.Equal(24, (await _fleet.Client().RetryJobAsync(job, new(false, "k"))).Resumed);
    }

    [Fact]
    public async Task Runs_all_of_it_where_it_is_not_asked_for_what_failed()
    {
        var job = Put(JobPhase.Succeeded);
        TakesJobsUnder("k");
        _fleet.Retried = new RetryStart(new EarlierJob(job.Job) { Done = [new TaskRange(0, 21)] }, []);

        Assert.Equal(0, (await _fleet.Client().RetryJobAsync(job.Job.ToString(), new RetryOptions(false, "k"))).TakenOver);
        Assert.Equal(job.Job, Sent().Spec.Earlier!.Job);
    }

    [Theory]
    [InlineData(JobPhase.Active, "lepton wait")]
    [InlineData(JobPhase.Succeeded, "lepton retry")]
    public async Task Refuses_what_goes_on_and_what_has_no_failure(JobPhase phase, string hint)
    {
        var job = Put(phase);
        var refused = await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().RetryJobAsync(job.Job.ToString(), new RetryOptions(true)));
        Assert.Equal(ProblemCodes.Conflict, refused.Code);
        Assert.Contains(hint, refused.Problem.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refuses_a_job_whose_deadline_is_past_and_says_how_to_give_it_another()
    {
        var job = Put(JobPhase.Failed);
        var group = job.Spec.Groups[0];
        _fleet.Put(job with { Spec = job.Spec with { Groups = [group with { Template = group.Template with { Deadline = _fleet.Time.GetUtcNow() } }] } });
        var refused = await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().RetryJobAsync(job.Job.ToString(), new RetryOptions(true)));
        Assert.Contains("--set deadline=", refused.Problem.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_log_of_what_was_taken_over_is_that_of_the_task_that_ran()
    {
        var ran = new TaskId(new JobId(FakeFleet.East, "01BBBBBBBBBBBBBBBBBBBBBBBB"), 0);
        var task = new TaskId(FakeFleet.Job, 0);
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", FakeFleet.Noon);
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(task, TaskPhase.Succeeded, FakeFleet.AnAttempt(1, FakeFleet.East, end)) with { TakenFrom = ran });
        _fleet.PutLog(FakeFleet.East, new AttemptId(ran, 1), "there\n", true);

        Assert.Equal("there\n", System.Text.Encoding.UTF8.GetString((await _fleet.Client().ReadLogAsync(task.ToString(), new LogRead())).Bytes.Span));
        Assert.Equal(ran.ToString(), (await _fleet.Client().GetTaskAsync(task.ToString())).TakenFrom);
    }
}
