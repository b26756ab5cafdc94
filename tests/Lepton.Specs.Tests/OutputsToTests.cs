namespace Lepton.Specs.Tests;

public sealed class OutputsToTests
{
    private const string Run = "run: {command: [a]}";

    [Theory]
    [InlineData("outputs: a, outputsTo: /mnt/a", "is not a plain prefix")]
    [InlineData("outputs: a, outputsTo: 'https://files.example/a/'", "is not a plain prefix")]
    [InlineData("outputs: a, outputsTo: 's3://b/a/../c'", "is not a plain prefix")]
    [InlineData("outputs: a, outputsTo: 's3://b/.lepton'", "is not a plain prefix")]
    [InlineData("outputs: a, outputsTo: 's3://b${index}/a'", "is not a plain prefix")]
    [InlineData("outputs: a, outputsTo: 's3://b/${input}'", "takes no placeholders but")]
    [InlineData("outputsTo: 's3://b/a'", "has no outputs")]
    [InlineData("outputs: a, outputsTo: 's3://b/${job}', grid: {x: [1, 2]}", "is one prefix for 2 tasks")]
    public void A_prefix_is_plain_and_one_tasks_own(string fields, string words) => Assert.Contains(
        words, Assert.Single(Texts.Refused(Texts.Job($"- {{name: a, {Run}, {fields}}}"))), StringComparison.Ordinal);

    [Fact]
    public void Two_steps_do_not_share_a_prefix() => Assert.Contains(
        "is that of task a as well",
        Assert.Single(Texts.Refused(Texts.Job(
            $"- {{name: a, {Run}, outputs: x, outputsTo: 's3://b/${{task}}'}}\n"
            + $"- {{name: b, {Run}, outputs: x, outputsTo: 's3://b/a/'}}"))),
        StringComparison.Ordinal);
}
