using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.Tests.StateMachines.Jobs;

/// <summary>A program compares what copies made, two at a time, and the job finds the majority from its answers.</summary>
public sealed class ComparedCopiesTests
{
    /// <summary>Three copies, a task that reads the result, and three comparisons: 0 with 1, 0 with 2, 1 with 2.</summary>
    private static readonly SubmitJob Job = Specs.Submit(
        Voted("train", 0, 1), Specs.Group("eval", 3, 1, "train"), Comparer("train", 4, 1));

    [Fact]
    public void Two_results_are_compared_as_soon_as_they_are_there_and_count_when_they_are_equal()
    {
        var job = Submitted();
        job.Ask(Specs.Ended(0, artifacts: [Made("a")]));
        Assert.False(job.HasWaiting<JobReady>());
        job.Ask(Specs.Ended(2, artifacts: [Made("b"), new ArtifactRef("log", Some.East, "x", 1)]));

        var ready = job.Answer<JobReady>(Ack.Done);
        Assert.Equal([new ReadyRange("train.compare", 5, 1)], ready.Ranges);
        Assert.Equal(("train.compare", 1), ready.Upstream.Select(u => (u.Group, u.IndexInGroup)).Single());
        Assert.Equal([Made("a"), Made("b")], ready.Upstream[0].Artifacts);
        job.Ask(Specs.Ended(5));

        Assert.Equal([0], job.RowAs<JobRow>().Accepted);
        var withdraw = job.Waiting<Withdraw>();
        Assert.True(withdraw.Superseded);
        Assert.Equal([1, 4, 6], withdraw.Indexes!.Value);
        Assert.Equal(Made("a"), Assert.Single(Assert.Single(job.Waiting<JobReady>().Upstream).Artifacts));
        job.Answer<Withdraw>(new Withdrawn([]));
        job.Ask(Specs.Ended(3));
        var row = job.RowAs<JobRow>();
        Assert.Equal((JobPhase.Succeeded, 3, 0, 0, 4, null), (row.Phase, row.Succeeded, row.Failed, row.CancelledCount, row.SupersededCount, row.Message));
    }

    [Fact]
    public void A_copy_that_differs_is_outvoted_and_named()
    {
        var job = Submitted();
        foreach (var (index, made) in new[] { (0, "spoilt"), (1, "b"), (2, "c") }) job.Ask(Specs.Ended(index, artifacts: [Made(made)]));
        Assert.Equal(4, job.Answer<JobReady>(Ack.Done).Ranges[0].First);

        job.Ask(Different(4));
        Assert.Equal(5, job.Answer<JobReady>(Ack.Done).Ranges[0].First);
        job.Ask(Different(5));
        Assert.Equal(6, job.Answer<JobReady>(Ack.Done).Ranges[0].First);
        job.Ask(Specs.Ended(6));

        Assert.Equal([1], job.RowAs<JobRow>().Accepted);
        job.Ask(Specs.Ended(3));
        Assert.StartsWith("task 0 produced a different result", job.RowAs<JobRow>().Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Results_of_the_same_bytes_need_no_comparison()
    {
        var job = Submitted();
        foreach (var index in new[] { 0, 1 }) job.Ask(Specs.Ended(index, artifacts: [Made("same")]));

        Assert.Equal([0], job.RowAs<JobRow>().Accepted);
    }

    [Fact]
    public void A_comparison_that_fails_for_good_is_no_vote_and_the_job_says_so()
    {
        var job = Submitted();
        foreach (var index in new[] { 0, 1, 2 }) job.Ask(Specs.Ended(index, artifacts: [Made($"{index}")]));
        foreach (var index in new[] { 4, 5, 6 }) job.Ask(Specs.Ended(index, TaskPhase.Failed, "exit code 127"));

        var row = job.RowAs<JobRow>();
        Assert.Equal((JobPhase.Failed, 6, 1), (row.Phase, row.Failed, row.CancelledCount));
        Assert.EndsWith(
            "do not agree on a result. They could not all be compared: task 4 (train.compare/0): exit code 127",
            row.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Comparisons_that_can_decide_nothing_any_more_are_not_waited_for()
    {
        var job = Submitted();
        job.Ask(Specs.Ended(0, artifacts: [Made("a")]));
        job.Ask(Specs.Ended(1, artifacts: [Made("b")]));
        job.Ask(Specs.Ended(2, TaskPhase.Failed, "exit code 1"));
        job.Ask(Different(4));

        Assert.Equal([5, 6], job.Waiting<Withdraw>().Indexes!.Value);
        job.Answer<Withdraw>(new Withdrawn([]));
        Assert.Equal(JobPhase.Failed, job.RowAs<JobRow>().Phase);
    }

    [Fact]
    public void Nor_are_they_when_people_cancel_the_copies_that_are_left()
    {
        var job = Submitted();
        job.Ask(Specs.Ended(0, artifacts: [Made("a")]));

        job.Ask(new CancelSome(Some.Job, [new TaskRange(1, 2)], "", false));
        job.Answer<Withdraw>(new Withdrawn([]));
        Assert.Equal([4, 5, 6], job.Answer<Withdraw>(new Withdrawn([5])).Indexes!.Value);

        Assert.Null(job.RowAs<JobRow>().EndedAt);
        job.Answer<CancelTask>(Ack.Done);
        job.Ask(Specs.Ended(5, TaskPhase.Cancelled));
        Assert.Equal(JobPhase.Failed, job.RowAs<JobRow>().Phase);
    }

    [Fact]
    public void After_a_restart_the_comparison_that_was_due_is_due_again()
    {
        var job = Submitted();
        foreach (var index in new[] { 0, 1 }) job.Ask(Specs.Ended(index, artifacts: [Made($"{index}")]));
        job.WithRows([.. Enumerable.Range(0, 2).Select(Row)]).Restart();

        Assert.Contains(job.Outbox, sent => sent.Body is JobReady { Ranges: [{ First: 4 }] });
        job.WithRows(Row(4) with { Attempts = [Row(4).Current! with { End = Some.End(AttemptEndCause.ExitNonZero, 1) }] }).Restart();
        job.Ask(Specs.Ended(2, artifacts: [Made("2")]));
        Assert.Contains(job.Outbox, sent => sent.Body is JobReady { Ranges: [{ First: 5 }] });
    }

    [Fact]
    public void Each_task_of_an_array_has_a_majority_of_its_own()
    {
        var job = new MachineHarness(() => new JobMachine(Some.Job, Some.East, Some.Settings())).Activate();
        job.Ask(Specs.Submit(Voted("frames", 0, 2), Comparer("frames", 6, 2)));
        job.Answer<JobReady>(Ack.Done);
        foreach (var index in new[] { 1, 3, 5 }) job.Ask(Specs.Ended(index, artifacts: [Made($"{index}")]));

        Assert.Equal([new ReadyRange("frames.compare", 10, 1)], job.Waiting<JobReady>().Ranges);
        job.Ask(Specs.Ended(10));
        Assert.Equal([3], job.RowAs<JobRow>().Accepted);
        Assert.Equal([4, 9, 11], job.Waiting<Withdraw>().Indexes!.Value);
    }

    [Fact]
    public void No_more_is_compared_than_could_decide()
    {
        var rule = new CopyRule(5, CopyChoice.Majority) { Result = "r", ByProgram = true };
        var made = Enumerable.Range(0, 4).Select(i => new KeyValuePair<int, ImmutableArray<ArtifactRef>>(i, [Made($"{i}")])).ToList();
        bool? Answers(int one, int other) => one == 0 ? false : null;

        Assert.Equal([(0, 1), (0, 2)], new CopyElection(rule, made, (_, _) => null).Wanted());
        Assert.Equal([(1, 2), (1, 3)], new CopyElection(rule, made, Answers).Wanted());
        Assert.Empty(new CopyElection(rule, made[..2], (_, _) => null).Wanted());
    }

    [Fact]
    public void Each_pair_of_copies_has_its_own_comparison()
    {
        var pairs = Enumerable.Range(0, Comparison.PairsOf(9)).Select(Comparison.PairAt).ToList();

        Assert.Equal(36, pairs.Distinct().Count());
        Assert.All(pairs, (pair, number) => Assert.Equal(number, Comparison.NumberOf(pair.Other, pair.One)));
    }

    private static TaskRow Row(int index)
    {
        var row = Specs.TaskRow(index, TaskPhase.Succeeded);
        return row with { Attempts = [row.Current! with { End = Some.End() with { Artifacts = [Made($"{index}")] } }] };
    }

    private static TaskEnded Different(int index) => Specs.Ended(index) with { Differs = true };

    private static TaskGroup Voted(string name, int first, int tasks) => Specs.Group(name, first, tasks * 3) with
    {
        Copies = new CopyRule(3, CopyChoice.Majority) { Result = "r", ByProgram = true },
    };

    private static TaskGroup Comparer(string of, int first, int tasks) =>
        Specs.Group($"{of}.compare", first, tasks * 3, of) with { Compares = new Comparison(of, 0, 3, "r") };

    private static ArtifactRef Made(string digest) => new("r", Some.East, digest, 1);

    private static MachineHarness Submitted()
    {
        var job = new MachineHarness(() => new JobMachine(Some.Job, Some.East, Some.Settings())).Activate();
        Assert.IsType<JobAccepted>(job.Ask(Job));
        job.Answer<JobReady>(Ack.Done);
        return job;
    }
}
