using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.Tests.StateMachines.Jobs;

/// <summary>Which outcome a job names as its cause.</summary>
public sealed class JobProgressTests
{
    [Theory]
    [InlineData("0c 2f 1c", "task 2: exit code 3")]
    [InlineData("2f 0c 1c", "task 2: exit code 3")]
    [InlineData("2f 1f 0c", "task 1: exit code 3")]
    [InlineData("1f 2f 0c", "task 1: exit code 3")]
    [InlineData("2c 0c 1c", "task 0 was cancelled: exit code 3")]
    public void Names_what_failed_before_what_was_cancelled_for_its_sake(string ends, string expected)
    {
        var progress = new JobProgress(Specs.Submit(Specs.Group("train", 0, 3)).Spec);
        foreach (var end in ends.Split(' ')) progress.End(end[0] - '0', end[1] == 'f' ? TaskPhase.Failed : TaskPhase.Cancelled, "exit code 3", []);
        Assert.Equal(expected, progress.FirstFailure);
    }

    [Fact]
    public void Names_it_over_groups_too()
    {
        var progress = new JobProgress(Specs.Submit(Specs.Group("a", 0, 2), Specs.Group("b", 2, 2)).Spec);
        progress.End(1, TaskPhase.Cancelled, "", []);
        progress.End(3, TaskPhase.Failed, "exit code 3", []);
        Assert.Equal("task 3 (b/1): exit code 3", progress.FirstFailure);
    }
}
