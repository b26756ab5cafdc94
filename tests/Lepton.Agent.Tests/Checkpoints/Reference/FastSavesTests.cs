using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Checkpoints.Reference;

/// <summary>Programs that overwrite a save before it is uploaded, as YOLO does with short epochs.</summary>
public sealed class FastSavesTests
{
    [Theory]
    [InlineData(2, "last.pt best.pt")]
    [InlineData(2, "last.pt")]
    [InlineData(6, "last.pt best.pt")]
    [InlineData(6, "last.pt")]
    public async Task A_stop_just_after_the_second_save_keeps_it(int epochSeconds, string secondSave)
    {
        await using var bench = new Bench();
        var clock = new ManualClock();
        var agent = bench.Parts with { SaveClock = clock, FileClock = clock };
        var job = new JobId(FakeRegionData.Region, "fast");
        var first = new Member(agent, GangMember.Of(job, 0, 1, 1, "true", null));
        await first.Prepare();
        await Write("args.yaml", "a", 12);
        await Write("last.pt best.pt", "\0epoch 1", epochSeconds);
        await Write(secondSave, "\0epoch 2", 0.25);

        await first.Signal();
        var killed = AttemptEnd.Bare(AttemptEndCause.Preempted, "", clock.Now) with { ExitCode = 143 };
        var set = (await first.End(killed, isOrderly: false)).End!.CheckpointRef;
        first.Remove();

        var again = GangMember.Of(job, 0, 1, 2, "true", null);
        var next = new Member(agent, again with { Run = again.Run with { RestoreFrom = set } });
        await next.Prepare();
        Assert.Equal("\0epoch 2", next.Disk.Read("last.pt"));

        async Task Write(string names, string text, double thenSeconds)
        {
            foreach (var name in names.Split(' ')) first.Disk.Write(name, text);
            for (var until = clock.Now.AddSeconds(thenSeconds); clock.Now < until; await first.Look())
            {
                clock.Now += TimeSpan.FromSeconds(0.25);
            }
        }
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 1)]
    [InlineData(1, 3)]
    public async Task A_member_that_exits_with_an_error_at_its_stop_keeps_the_save_just_before(int rank, int looks)
    {
        await using var bench = new Bench();
        var clock = new ManualClock();
        var agent = bench.Parts with { SaveClock = clock, FileClock = clock };
        var job = new JobId(FakeRegionData.Region, "gang");
        var first = new Member(agent, GangMember.Of(job, rank, 2, 1, "true", null));
        await first.Prepare();
        for (var quarter = 1; quarter < 240 + looks; quarter++)
        {
            clock.Now += TimeSpan.FromSeconds(0.25);
            if (quarter % 40 == 0)
            {
                first.Disk.Write("step.tmp", new('0', quarter / 4));
                first.Disk.Rename("step.tmp", "step");
            }

            await first.Look();
        }

        await first.Signal();
        var stopped = AttemptEnd.Bare(AttemptEndCause.Preempted, "", clock.Now) with { ExitCode = 1 };
        var set = (await first.End(stopped, isOrderly: true)).End!.CheckpointRef;
        first.Remove();

        var again = GangMember.Of(job, rank, 2, 2, "true", null);
        var next = new Member(agent, again with { Run = again.Run with { RestoreFrom = set } });
        await next.Prepare();
        Assert.Equal(60, next.Disk.Read("step").Length);
    }
}
