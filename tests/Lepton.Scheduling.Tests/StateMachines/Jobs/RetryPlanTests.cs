using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.Tests.StateMachines.Jobs;

/// <summary>What a job that runs again what failed begins with.</summary>
public sealed class RetryPlanTests
{
    private static readonly ArtifactRef s_model = new("model", Some.East, "ab", 1);
    private static readonly JobSpec s_chain = Specs.Job(Specs.Group("train", 0, 5), Specs.Group("pick", 5, 1, "train"));

    private static TaskRow Left(int index, params ArtifactRef[] outputs)
    {
        var row = Specs.TaskRow(index, TaskPhase.Succeeded);
        return row with { Attempts = [row.Current! with { End = Some.End() with { Artifacts = [.. outputs] } }] };
    }

    private static RetryPlan Met(JobSpec spec, params TaskRow[] rows)
    {
        var plan = new RetryPlan(spec);
        foreach (var row in rows) plan.Meet(row);
        return plan;
    }

    [Fact]
    public void Takes_over_what_succeeded_with_the_outputs_that_others_read()
    {
        var plan = Met(s_chain, Left(0, s_model), Left(1), Specs.TaskRow(2, TaskPhase.Failed), Left(4, s_model));

        Assert.Equal([new TaskRange(0, 2), new TaskRange(4, 1)], plan.TakenFrom(Some.Job).Done);
        Assert.Equal([0, 4], plan.Outputs().Select(o => o.IndexInGroup));
        Assert.Empty(Met(Specs.Job(Specs.Group("train", 0, 5)), Left(0, s_model)).Outputs());
    }

    [Fact]
    public void Goes_on_from_the_newest_checkpoint_of_what_failed()
    {
        var failed = Specs.TaskRow(2, TaskPhase.Failed);
        var saved = failed with { Attempts = [failed.Current! with { End = Some.End() with { CheckpointRef = "us-east/cd" } }] };

        Assert.Equal("us-east/cd", Met(s_chain, saved).TakenFrom(Some.Job).Checkpoints[2]);
    }

    [Fact]
    public void A_workspace_passes_on_its_files_after_a_success_and_if_it_never_ran()
    {
        var template = Some.Template() with { Labels = Some.Template().Labels.Add(Workspaces.Label, "nlp") };
        var (workspace, row) = (Specs.Job(Specs.Group("work", 0, 1, template)), Left(0));
        row = row with { Attempts = [row.Current! with { End = Some.End() with { CheckpointRef = "us-east/cd" } }] };

        var second = workspace with { Earlier = Met(workspace, row).TakenFrom(Some.Job) };

        Assert.Equal("us-east/cd", Met(second).TakenFrom(Some.Job).Checkpoints[0]);
        Assert.Empty(Met(s_chain, row).TakenFrom(Some.Job).Checkpoints);
    }

    [Fact]
    public void A_workspace_continues_from_the_save_that_its_lost_node_has_returned_with()
    {
        var template = Some.Template() with { Labels = Some.Template().Labels.Add(Workspaces.Label, "nlp") };
        var (workspace, row) = (Specs.Job(Specs.Group("work", 0, 1, template)), Specs.TaskRow(0, TaskPhase.Cancelled));
        var lost = Some.End(AttemptEndCause.LeaseExpired) with { LeftFiles = "us-east/cd" };
        row = row with { Attempts = [Left(0).Current! with { End = lost, RestoredFrom = "us-east/ab" }] };

        Assert.Equal("us-east/cd", Met(workspace, row).ResumedFrom(Some.Job).Checkpoints[0]);
        Assert.Equal("us-east/ab", Met(s_chain, row).ResumedFrom(Some.Job).Checkpoints[0]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_retry_that_never_ran_passes_on_its_checkpoints(int gangSize)
    {
        var given = new EarlierJob(Some.Job);
        given = given with { Checkpoints = given.Checkpoints.Add(0, "us-east/ab").Add(1, "us-east/cd") };
        var group = Specs.Group("train", 0, 2, Some.Template() with { GangSize = gangSize });
        var retry = Specs.Job(group) with { Earlier = given };
        var cancelled = Specs.TaskRow(0, TaskPhase.Cancelled) with { Attempts = [] };

        Assert.Equal(given.Checkpoints, Met(retry, cancelled).TakenFrom(Some.Job).Checkpoints);
        Assert.Empty(Met(retry, Left(0), Left(1)).TakenFrom(Some.Job).Checkpoints);
    }

    [Fact]
    public void A_gang_that_is_not_whole_runs_again_as_a_whole()
    {
        var gangs = Specs.Job(Specs.Group("train", 0, 4, Some.Template() with { GangSize = 2 }));

        Assert.Equal([new TaskRange(2, 2)], Met(gangs, Left(0), Left(2), Left(3)).TakenFrom(Some.Job).Done);
    }

    [Fact]
    public void A_record_that_is_taken_over_names_the_task_that_ran_however_often_it_is_carried_on()
    {
        var second = RetryPlan.TakeOver(Left(3, s_model), new JobId(Some.East, "B"));
        var third = RetryPlan.TakeOver(second, new JobId(Some.East, "C"));

        Assert.Equal((new TaskId(new JobId(Some.East, "C"), 3), Some.Task(3)), (third.Task, third.TakenFrom));
        Assert.Equal([s_model], third.Current!.End!.Artifacts);
    }

    [Fact]
    public void The_new_job_announces_only_what_runs_again()
    {
        var spec = s_chain with { Earlier = new EarlierJob(Some.Job) { Done = [new TaskRange(0, 2), new TaskRange(4, 1)] } };
        var job = new MachineHarness(() => new JobMachine(Some.Job, Some.East, Some.Settings())).Activate();
        job.Ask(new SubmitJob(Some.Job, spec, "hash") { Outputs = [new UpstreamOutput("train", 4, [s_model])] });

        Assert.Equal([new ReadyRange("train", 2, 2)], job.Waiting<JobReady>().Ranges);
        job.Answer<JobReady>(Ack.Done);
        job.Ask(Specs.Ended(2));
        job.Ask(Specs.Ended(3));

        var next = job.Waiting<JobReady>();
        Assert.Equal([new ReadyRange("pick", 5, 1)], next.Ranges);
        Assert.Equal(4, Assert.Single(next.Upstream).IndexInGroup);
    }

    [Fact]
    public void Its_region_counts_what_is_taken_over_as_done_and_hands_out_the_checkpoints()
    {
        var earlier = new EarlierJob(Some.Job)
        {
            Done = [new TaskRange(0, 2)],
            Checkpoints = System.Collections.Immutable.ImmutableSortedDictionary<int, string>.Empty.Add(2, "us-east/cd"),
        };
        var queue = new TaskQueue([Some.East]);
        var job = queue.Add(Some.Job, s_chain with { Earlier = earlier }, MachineHarness.Start);

        Assert.Equal((TaskPlace.Settled, TaskPlace.NotReady), (job.PlaceOf(1), job.PlaceOf(2)));
        Assert.Equal(("us-east/cd", "newer", null), (job.RunOf(2, null).RestoreFrom, job.RunOf(2, "newer").RestoreFrom, job.RunOf(3, null).RestoreFrom));
    }
}
