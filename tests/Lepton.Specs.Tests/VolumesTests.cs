namespace Lepton.Specs.Tests;

public sealed class VolumesTests
{
    private const string Run = "run: {command: [a]}";

    [Theory]
    [InlineData("checkpoint: {path: /mnt/a}", "is not a volume's name and a folder on it")]
    [InlineData("checkpoint: {path: 's3://b/a'}", "is not a volume's name and a folder on it")]
    [InlineData("checkpoint: {path: scratch}", "is not a volume's name and a folder on it")]
    [InlineData("checkpoint: {path: scratch/../etc}", "is not a volume's name and a folder on it")]
    [InlineData("checkpoint: {path: 'scratch/${grid.a}'}", "takes no placeholder but ${index}")]
    [InlineData("checkpoint: {path: scratch/a}, split: {by: count, count: 2}", "is one folder for 2 tasks")]
    [InlineData("checkpoint: {path: 'scratch/${index}'}, redundancy: {copies: 2}", "would be shared by copies")]
    public void A_path_for_checkpoints_is_one_tasks_folder_on_a_volume(string fields, string words) => Assert.Contains(
        words, Assert.Single(Texts.Refused(Texts.Job($"- {{name: a, {Run}, {fields}}}"))), StringComparison.Ordinal);

    [Fact]
    public void A_placeholder_names_only_a_volume_of_its_task() => Assert.Contains(
        "Use `volumes: [other]`",
        Assert.Single(Texts.Refused(Texts.Task("volumes: [data]", "run: {command: [a, '${volumes.other}']}"))),
        StringComparison.Ordinal);
}
