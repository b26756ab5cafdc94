using Lepton.Agent.Checkpoints;
using Lepton.Linux;

namespace Lepton.Agent.Tests.Checkpoints;

public sealed class SaveWatchTests
{
    private readonly SortedDictionary<string, CheckpointPart> _files = new(StringComparer.Ordinal);
    private SaveWatch _watch = new([], DateTimeOffset.UnixEpoch, TimeSpan.FromSeconds(0.5));
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch.AddHours(1);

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
        _now += TimeSpan.FromHours(1);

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
        _now += TimeSpan.FromHours(1);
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
    [InlineData("checkpoint-50/checkpoint-is-incomplete.txt")]
    [InlineData("checkpoint-50/.tmpAbC123")]
    [InlineData("tmp_run/model.pt")]
    public void A_temporary_name_delays_a_save_for_a_minute_and_only_once(string name)
    {
        Write(name);
        Assert.Equal((false, true), (IsCompleteWithin(59), IsCompleteWithin(2)));
        Write(name);
        Assert.True(IsCompleteWithin(4));
    }

    private void Write(params string[] names)
    {
        foreach (var name in names)
        {
            var at = ((_now += TimeSpan.FromMilliseconds(5)) - DateTimeOffset.UnixEpoch).Ticks * 100;
            _files[name] = new(name, new FileState(FileKind.File, 1, 1, 1, at, at));
        }

        _watch.Look([.. _files.Values], _now, _ => false);
    }

    private bool IsCompleteWithin(int seconds) => Enumerable.Range(0, seconds * 4)
        .Select(_ => _watch.IsComplete(_now += TimeSpan.FromSeconds(0.25), _ => false)).ToList().Contains(true);
}
