using Lepton.Agent.Checkpoints;
using Lepton.Linux;

namespace Lepton.Agent.Tests.Checkpoints;

public sealed class LogFilesTests : IFileProbe
{
    private readonly Dictionary<string, (string Text, bool IsOpen, int At)> _files = [];

    /// <summary>
    /// Each letter takes a second. The program writes text (w) or bytes (b), appends (a), appends and keeps the file
    /// open (o), closes it (c), or saves another file (S).
    /// </summary>
    [Theory]
    [InlineData("runs/Dec31/events.out.tfevents.1.host", "b", true)]
    [InlineData("lightning_logs/version_0/metrics.csv", "w", true)]
    [InlineData("train.log", "w.....a", true)]
    [InlineData("train.log", "b", false)]
    [InlineData("train.log", "w.....w", false)]
    [InlineData("wandb/run-1/files/model.pt", "b", false)]
    [InlineData("weights.txt", "w.....a", true)]
    [InlineData("losses.txt", "waaa", false)]
    [InlineData("metrics.json", "ooooo", true)]
    [InlineData("metrics.json", "oooooc.....", false)]
    [InlineData("last.ckpt", "o....S", true)]
    [InlineData("last.ckpt", "oS...", false)]
    [InlineData("last.ckpt", "oS........", true)]
    [InlineData("last.ckpt", "o..................", false)]
    [InlineData("status", "wwwS", true)]
    [InlineData("status", "wwwwww", false)]
    [InlineData("latest", "SwSwSwSwSw", false)]
    public void A_log_is_known_by_how_it_is_written(string name, string steps, bool isLog)
    {
        var logs = new LogFiles(this);
        foreach (var (at, step) in steps.Index())
        {
            var before = _files.GetValueOrDefault(name);
            if (step == 'S') _files[$"model-{at}"] = ("\0", false, at);
            if (step is 'w' or 'b') _files[name] = (step == 'b' ? "\0" : $"{at}\n", false, at);
            if (step is 'a' or 'o') _files[name] = ($"{before.Text}{at}\n", step == 'o', at);
            if (step == 'c') _files[name] = before with { IsOpen = false };
            logs.Observe([.. _files.Keys.Select(Part)], DateTimeOffset.UnixEpoch.AddSeconds(at), isEnding: false);
        }

        Assert.Equal(isLog, logs.IsLog(Part(name)));
    }

    bool IFileProbe.IsOpen(CheckpointPart part) => _files[part.Name].IsOpen;

    bool? IFileProbe.IsWhole(CheckpointPart part) => null;

    byte[] IFileProbe.BytesBefore(CheckpointPart part, long offset) =>
        System.Text.Encoding.ASCII.GetBytes(_files[part.Name].Text[..(int)offset]);

    private CheckpointPart Part(string name) =>
        new(name, new FileState(FileKind.File, _files[name].Text.Length, 1, 1, _files[name].At, 0));
}
