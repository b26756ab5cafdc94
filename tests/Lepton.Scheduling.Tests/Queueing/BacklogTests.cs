using Lepton.Model;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.Tests.Queueing;

public sealed class BacklogTests
{
    private static readonly BacklogLimits Limits = new(4, 4 << 20, 3, 3 << 20);

    private readonly Backlog _backlog = new();

    [Fact]
    public void One_team_leaves_room_for_others()
    {
        for (var job = 0; job < 3; job++) Assert.Null(Submit(job, "a", 10));

        Assert.Equal(
            "Team a has 3 unfinished jobs in us-east; the limit is 3 (limits.teamJobs).", Submit(3, "a", 10)!.Text);
        Assert.Null(Submit(4, "b", 10));
        Assert.Contains("(limits.jobs)", Submit(5, "b", 10)!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Counts_bytes_and_frees_them_when_a_job_ends()
    {
        Assert.Null(Submit(0, "a", 2 << 20));
        var refused = Submit(1, "a", 2 << 20)!;
        Assert.Equal(RefusalCode.LimitReached, refused.Code);
        Assert.Contains("this job has 2 MiB; the limit is 3 MiB", refused.Text, StringComparison.Ordinal);
        Assert.Contains("limits.jobBytes", Submit(2, "b", 2 << 20)!.Text, StringComparison.Ordinal);

        _backlog.Remove(Id(0));
        Assert.Null(Submit(1, "a", 2 << 20));
    }

    [Theory]
    [InlineData(1_000, 401, 0, 1_000)]
    [InlineData(100_000, 1, 0, 100_000)]
    [InlineData(100_000, 401, 0, 10_100_000)]
    [InlineData(100_000, 401, 5, 200_000)]
    public void Counts_the_copies_that_running_tasks_hold(int length, int tasks, int parallelism, long size)
    {
        var template = Some.Template() with { Command = [], Script = new string('x', length) };
        var spec = Specs.Job(Specs.Group("only", 0, tasks, template)) with { Parallelism = parallelism };

        Assert.Equal(size + tasks, Backlog.SizeOf(spec));
    }

    [Fact]
    public void A_repeated_submit_counts_once()
    {
        for (var again = 0; again < 5; again++) Assert.Null(Submit(0, "a", 1 << 20));

        Assert.Null(Submit(1, "a", 1 << 20));
    }

    private static JobId Id(int number) => new(Some.East, $"j{number}");

    private Refused? Submit(int number, string team, int length)
    {
        var spec = Specs.Job(Specs.Group("only", 0, 1)) with { Tenant = new(team), Source = new string('x', length) };
        var refused = _backlog.WhyNot(Id(number), spec, Limits);
        if (refused is null) _backlog.Add(Id(number), spec);
        return refused;
    }
}
