namespace Lepton.Specs.Tests;

public sealed class CheckpointFolderTests
{
    [Theory]
    [InlineData("./out/", null, "out")]
    [InlineData(@"runs\a", null, "runs/a")]
    [InlineData(".", null, ".")]
    [InlineData("../out", "src", "out")]
    [InlineData("out", "/app", "/app/out")]
    [InlineData("/saves", "/app", "/saves")]
    public void The_folder_is_relative_to_the_working_folder(string folder, string? workdir, string path)
    {
        var work = new TaskDocument { Checkpoint = new() { Folder = folder }, Run = new() { Workdir = workdir } };

        Assert.Equal(path, CheckpointFolders.Of(work));
        Assert.Equal(TimeSpan.FromSeconds(10), CheckpointFolders.IntervalOf(work));
    }

    [Theory]
    [InlineData("{folder: ../out}", "leads out of the task's working folder")]
    [InlineData("{folder: /tmp/out}", "which other tasks would share")]
    [InlineData("{folder: ~/out}", "must be a plain path")]
    [InlineData("{folder: 'out/${index}'}", "must be a plain path")]
    [InlineData("{folder: out, path: scratch/a}", "cannot be combined with checkpoint.path")]
    [InlineData("{ownFilesOnly: true, path: scratch/a}", "has no effect on a volume")]
    public void A_folder_that_cannot_be_kept_is_refused(string checkpoint, string words) => Assert.Contains(
        words,
        Assert.Single(Texts.Refused(Texts.Task($"checkpoint: {checkpoint}", "run: {command: [a]}"))),
        StringComparison.Ordinal);
}
