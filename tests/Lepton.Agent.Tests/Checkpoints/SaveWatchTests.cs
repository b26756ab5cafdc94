using Lepton.Agent.Checkpoints;
using Lepton.Linux;

namespace Lepton.Agent.Tests.Checkpoints;

public sealed class SaveWatchTests
{
    private readonly SortedDictionary<string, CheckpointPart> _files = new(StringComparer.Ordinal);
    private SaveWatch _watch = new([], DateTimeOffset.UnixEpoch, TimeSpan.FromSeconds(0.5));
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData("model.pt", "optimizer.pt")]
    [InlineData("model-#.pt", "optimizer-#.pt")]
    [InlineData("checkpoint-#/model.safetensors", "checkpoint-#/trainer_state.json")]
    [InlineData("step-#/__0_0.distcp", "step-#/__1_0.distcp")]
    [InlineData("model-00001-of-00002.bin", "model-00002-of-00002.bin")]
    [InlineData("step#-shard0.bin", "step#-shard1.bin")]
    public void A_save_with_a_pause_counts_only_after_its_last_file(string first, string second)
    {
        foreach (var step in (string[])["50", "100", "150"])
        {
            Write(first.Replace("#", step, StringComparison.Ordinal));
            Assert.False(IsCompleteWithin(step == "50" ? 3 : 45));
            Write(second.Replace("#", step, StringComparison.Ordinal));
            Assert.True(IsCompleteWithin(4));
            _now += TimeSpan.FromHours(1);
        }
    }

    [Fact]
    public void Restored_files_show_the_pattern()
    {
        Write("checkpoint-50/model.bin", "checkpoint-50/state.json");
        _watch = new([.. _files.Values], _now, TimeSpan.FromSeconds(0.5));

        Write("checkpoint-100/model.bin");

        Assert.False(IsCompleteWithin(45));
    }

    [Fact]
    public void Files_of_the_start_and_of_the_best_epoch_are_not_awaited()
    {
        foreach (var names in (string[])["args.json", "last.pt best.pt", "last.pt", "last.pt"])
        {
            Write(names.Split(' '));
            Assert.True(IsCompleteWithin(4));
        }
    }

    [Fact]
    public void A_file_that_does_not_come_again_delays_one_save()
    {
        Write("last.pt", "sample.png");
        Assert.True(IsCompleteWithin(4));
        Write("last.pt");
        Assert.Equal((false, true), (IsCompleteWithin(59), IsCompleteWithin(2)));
        Write("last.pt");
        Assert.True(IsCompleteWithin(4));
    }

    [Fact]
    public void A_folder_whose_save_was_removed_for_the_next_is_not_complete()
    {
        Write("config.json", "model.pt");
        Assert.True(IsCompleteWithin(4));

        _files.Remove("model.pt");
        Write();

        Assert.False(IsCompleteWithin(45));
    }

    [Theory]
    [InlineData("runs/Dec31/events.out.tfevents.1.host", 0)]
    [InlineData("lightning_logs/version_0/metrics.csv", 0)]
    [InlineData("train.log", 0)]
    [InlineData("losses.txt", 3)]
    [InlineData("lightning_logs/version_0/checkpoints/last.ckpt", -1)]
    [InlineData("weights.txt", -1)]
    public void A_log_is_known_by_its_name_or_by_its_appends(string name, int appends)
    {
        var logs = new LogFiles();
        var sizes = Enumerable.Range(1, 9).Select(size => new FileState(FileKind.File, size, 1, 1, size, size));

        Assert.Equal(appends, sizes.ToList().FindIndex(state => logs.IsLog(new(name, state))));
    }

    private void Write(params string[] names)
    {
        foreach (var name in names)
        {
            var at = ((_now += TimeSpan.FromMilliseconds(5)) - DateTimeOffset.UnixEpoch).Ticks * 100;
            _files[name] = new(name, new FileState(FileKind.File, 1, 1, 1, at, at));
        }

        _watch.Look([.. _files.Values], _now);
    }

    private bool IsCompleteWithin(int seconds) => Enumerable.Range(0, seconds * 4)
        .Select(_ => _watch.IsComplete(_now += TimeSpan.FromSeconds(0.25), _ => false)).ToList().Contains(true);
}
