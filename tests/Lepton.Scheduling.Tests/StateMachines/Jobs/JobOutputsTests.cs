using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.Tests.StateMachines.Jobs;

public sealed class JobOutputsTests
{
    private const string Prefix = "s3://results/${task}/${index}/";

    private static readonly Publication Done = new("", null);

    private static readonly RegionSettings Settings = Some.Settings() with
    {
        Stores =
        [
            new("s3://results/", Some.East, [], true),
            new("s3://results/nlp/", Some.East, [new("nlp")], true),
            new("s3://corpus/", Some.East, [], false),
            new("s3://far/", Some.West, [], true),
        ],
    };

    [Fact]
    public void A_job_succeeds_only_when_its_outputs_are_published_also_after_a_restart()
    {
        var job = Ended(TaskPhase.Succeeded, TaskPhase.Succeeded);
        Assert.Equal("s3://results/main/0/", job.Answer<PublishOutputs>(Done).Prefix);
        Assert.Null(job.RowAs<JobRow>().EndedAt);
        Assert.Contains(job.Stored!.Owed, owed => owed.Body is PublishOutputs);

        job.WithRows(Row(0) with { Publication = Done }, Row(1)).Restart();

        Assert.Equal(1, job.Answer<PublishOutputs>(Done).Task.Index);
        Assert.False(job.HasWaiting<PublishOutputs>());
        Assert.Equal(JobPhase.Succeeded, job.RowAs<JobRow>().Phase);
    }

    [Fact]
    public void A_failed_task_publishes_nothing()
    {
        var job = Ended(TaskPhase.Failed, TaskPhase.Succeeded);

        Assert.Equal(1, job.Answer<PublishOutputs>(Done).Task.Index);
        Assert.Equal(JobPhase.Failed, job.RowAs<JobRow>().Phase);
    }

    [Fact]
    public void A_refused_publication_fails_the_job_and_a_retry_runs_that_task_again()
    {
        var job = Ended(TaskPhase.Succeeded, TaskPhase.Succeeded);
        var refused = new Publication("", "No.");
        job.Answer<PublishOutputs>(Done);
        job.Answer<PublishOutputs>(refused);
        var plan = new RetryPlan(Spec(2));
        plan.Meet(Row(0) with { Publication = Done });
        plan.Meet(Row(1) with { Publication = refused });

        var row = job.RowAs<JobRow>();
        Assert.Equal((JobPhase.Failed, "the outputs of task 1 were not published: No."), (row.Phase, row.Message));
        Assert.Equal([0], plan.TakenFrom(Some.Job).Indexes);
    }

    [Theory]
    [InlineData(false, JobPhase.Cancelling)]
    [InlineData(true, JobPhase.Cancelled)]
    public void Only_force_cancels_a_publication(bool force, JobPhase phase)
    {
        var job = Ended(TaskPhase.Succeeded);

        job.Ask(new CancelJob(Some.Job, "enough", force));
        job.Answer<Withdraw>(new Withdrawn([]));

        Assert.Equal((phase, !force), (job.RowAs<JobRow>().Phase, job.HasWaiting<PublishOutputs>()));
    }

    [Theory]
    [InlineData("s3://results/nlp/a/", "may not write")]
    [InlineData("s3://corpus/a/", "may not write")]
    [InlineData("s3://other/a/", "may not write")]
    [InlineData("s3://far/a/", "lies in")]
    public void A_prefix_must_be_writable_for_the_team_and_within_residency(string prefix, string words)
    {
        var spec = Spec(1, prefix) with { Residency = new Residency(["us-east"], [Some.East]) };

        Assert.Contains(words, Assert.IsType<Refused>(New().Ask(new SubmitJob(Some.Job, spec, ""))).Text);
    }

    private static JobSpec Spec(int count, string prefix = Prefix) => new()
    {
        Kind = "Job",
        Name = "job",
        Groups = [new("main", 0, count, Some.Template() with { Group = "main", OutputsTo = prefix }, [], [], [])],
    };

    private static TaskRow Row(int index) => new()
    {
        Task = Some.Task(index),
        Tenant = TenantId.Default,
        Name = "",
        Phase = TaskPhase.Succeeded,
        Attempt = 0,
        Attempts = [],
        SubmittedAt = MachineHarness.Start,
    };

    private static MachineHarness New() =>
        new MachineHarness(() => new JobMachine(Some.Job, Some.East, Settings), Settings).Activate();

    private static MachineHarness Ended(params TaskPhase[] phases)
    {
        var job = New();
        Assert.IsType<JobAccepted>(job.Ask(new SubmitJob(Some.Job, Spec(phases.Length), "")));
        foreach (var (index, phase) in phases.Index()) job.Ask(new TaskEnded(Some.Task(index), phase, [], ""));
        return job;
    }
}
