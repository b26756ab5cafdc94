using Lepton.Model;

namespace Lepton.Specs.Tests;

public sealed class ProgressFieldsTests
{
    [Theory]
    [InlineData("progress: 10m", 10, 30)]
    [InlineData("progress: {timeout: 2h}", 120, 120)]
    [InlineData("progress: {timeout: Auto, startWithin: 5m}", null, 5)]
    [InlineData("progress: {}", null, 30)]
    public void Is_read_with_its_defaults(string field, int? timeout, int startWithin)
    {
        var job = Texts.Accepted(Texts.Task(field));
        var task = job.Groups[0].Template;

        Assert.Equal(timeout, (int?)task.Progress!.Timeout?.TotalMinutes);
        Assert.Equal(startWithin, task.Progress.StartWithin.TotalMinutes);
        Assert.Equal(task.Progress, Texts.Accepted(job.Source).Groups[0].Template.Progress);
    }

    [Theory]
    [InlineData("[dump, a b]", "dump|a b")]
    [InlineData("'dump ${PID}'", "/bin/sh|-c|dump ${PID}")]
    public void The_dump_command_is_a_list_or_a_shell_line(string value, string words)
    {
        var task = Texts.Accepted(Texts.Task($"progress: {{onStall: {value}}}")).Groups[0].Template;

        Assert.Equal(words, string.Join('|', task.Progress!.OnStall));
    }

    [Theory]
    [InlineData("progress: soon", "a duration or auto")]
    [InlineData("progress: {timeout: 0s}", "at least 1s")]
    [InlineData("progress: {startWithin: auto}", "progress.startWithin")]
    public void A_wrong_value_is_refused(string field, string says) =>
        Assert.Contains(says, Assert.Single(Texts.Refused(Texts.Task(field))), StringComparison.Ordinal);
}
