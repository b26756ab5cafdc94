using Lepton.Agent.Checkpoints;
using Lepton.Linux;

namespace Lepton.Agent.Tests.Checkpoints;

public sealed class QuietTimeTests
{
    private static readonly DateTimeOffset s_noon = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly QuietTime _quiet = new(TimeSpan.FromMilliseconds(200));
    private int _writes;

    [Fact]
    public void A_pause_between_two_files_of_a_set_is_not_its_end()
    {
        var at = 0;
        for (var set = 0; set < 3; set++)
        {
            Write(at);                  // the first file
            Write(at += 300);           // the second one, after a pause
            at += 700;                  // then the program works
        }

        Write(at);
        Assert.False(IsOver(at + 300));
        Write(at += 300);
        Assert.True(IsOver(at + 400));
    }

    [Fact]
    public void A_long_pause_long_ago_does_not_hold_back_what_is_written_faster_now()
    {
        Write(0);
        Write(60_000);
        Assert.False(IsOver(64_000));

        var at = 60_000;
        for (var set = 0; set < 20; set++) Write(at += 4_000);

        Assert.True(IsOver(at + 3_000));
    }

    [Fact]
    public void What_was_never_looked_at_is_not_whole() => Assert.False(_quiet.IsOver(s_noon));

    private void Write(int ms)
    {
        var state = new FileState(FileKind.File, 1, 1, 1, ++_writes, 0);
        _quiet.Look([new CheckpointPart("a", state)], s_noon.AddMilliseconds(ms));
    }

    private bool IsOver(int ms) => _quiet.IsOver(s_noon.AddMilliseconds(ms));
}
