using System.Text;
using Lepton.Agent.Logs;
using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Tests.Logs;

public sealed class LogShipperTests : IDisposable
{
    private static readonly LogLimits s_limits = new() { ChunkBytes = 10, WaitingBytes = 100, HeadBytes = 10, HurriedBytes = 60 };

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-log-").FullName;
    private readonly FakeRegionData _data = new();
    private readonly AttemptId _attempt = new(new TaskId(new JobId(FakeRegionData.Region, "J"), 0), 1);

    private string LogFile => Path.Combine(_folder, "log");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Sends_what_is_new_in_chunks()
    {
        var shipper = Shipper();

        Write("0123456789abcdefghijklmno");
        await shipper.Ship(CancellationToken.None);
        Write("more");
        await shipper.Ship(CancellationToken.None);

        Assert.Equal("0123456789abcdefghijklmnomore", _data.Log(_attempt));
        Assert.Equal(0, shipper.Waiting);
    }

    [Fact]
    public async Task A_file_in_which_nothing_is_new_is_not_opened()
    {
        var shipper = Shipper();
        Write("");
        await using (new FileStream(LogFile, FileMode.Open, FileAccess.ReadWrite, FileShare.None))
        {
            Assert.Equal(0, await shipper.ShipAll(CancellationToken.None));
        }

        Write("text");
        Assert.Equal(4, await shipper.ShipAll(CancellationToken.None));
        await using (new FileStream(LogFile, FileMode.Open, FileAccess.ReadWrite, FileShare.None))
        {
            await shipper.Ship(CancellationToken.None);
            Assert.Equal(4, await shipper.ShipAll(CancellationToken.None));
        }

        Write(" and more");
        Assert.Equal(13, await shipper.ShipAll(CancellationToken.None));
        Assert.Equal("text and more", _data.Log(_attempt));
    }

    [Fact]
    public async Task Nothing_is_lost_or_doubled_when_the_region_was_away()
    {
        var shipper = Shipper();
        Write("first ");
        await shipper.Ship(CancellationToken.None);

        _data.Away = true;
        Write("second ");
        await Assert.ThrowsAsync<StoreUnavailableException>(() => shipper.Ship(CancellationToken.None));
        _data.Away = false;
        Write("third");
        await shipper.Finish(CancellationToken.None);

        Assert.Equal("first second third", _data.Log(_attempt));
        Assert.True(_data.IsComplete(_attempt));
    }

    [Fact]
    public async Task Of_what_waits_too_long_the_beginning_and_the_end_arrive_and_offsets_stay()
    {
        var shipper = Shipper();
        Write("begin\n");
        Write(new string('x', 154) + new string('y', 50));
        await shipper.Ship(CancellationToken.None);
        Write("end\n");
        await shipper.Ship(CancellationToken.None);

        Assert.Equal("begin\nxxxx" + new string('_', 150) + new string('y', 50) + "end\n", _data.Log(_attempt));
    }

    [Fact]
    public async Task While_the_region_is_away_more_and_more_of_the_middle_goes_and_the_next_agent_knows()
    {
        _data.Away = true;
        var shipper = Shipper();
        Write("0123456789");
        for (var i = 0; i < 10; i++)
        {
            Write(new string('x', 90));
            await Assert.ThrowsAsync<StoreUnavailableException>(() => shipper.Ship(CancellationToken.None));
            Assert.True(shipper.Waiting <= 110);
        }

        _data.Away = false;
        Write("the end");
        var next = Shipper();
        await next.Resume(CancellationToken.None);
        await next.Finish(CancellationToken.None);

        var log = _data.Log(_attempt);
        Assert.Equal(917, log.Length);
        Assert.Matches("^0123456789_+x+the end$", log);
    }

    [Fact]
    public async Task At_the_end_what_the_region_would_not_keep_is_not_sent()
    {
        _data.KeepsAtMost = 40;
        Write(new string('a', 10) + new string('x', 43) + new string('y', 40));

        await Shipper().Finish(CancellationToken.None);

        Assert.Equal(new string('a', 10) + new string('_', 43) + new string('y', 40), _data.Log(_attempt));
        Assert.True(_data.IsComplete(_attempt));
    }

    [Fact]
    public async Task The_next_agent_goes_on_behind_what_arrived_and_what_was_dropped()
    {
        var first = Shipper();
        Write(new string('x', 160) + new string('y', 50));
        await first.Ship(CancellationToken.None);
        var before = _data.Log(_attempt);
        Write("after");

        var second = Shipper();
        await second.Resume(CancellationToken.None);
        await second.Ship(CancellationToken.None);

        Assert.Equal(before + "after", _data.Log(_attempt));
    }

    [Fact]
    public async Task Without_knowing_what_arrived_the_next_agent_sends_all_and_the_region_skips_what_it_has()
    {
        Write("0123456789abcde");
        await Shipper().Ship(CancellationToken.None);

        Write("f");
        await Shipper().Ship(CancellationToken.None);

        Assert.Equal("0123456789abcdef", _data.Log(_attempt));
    }

    [Fact]
    public async Task What_the_region_lost_is_sent_again()
    {
        var shipper = Shipper();
        Write("0123456789abcde");
        await shipper.Ship(CancellationToken.None);

        _data.Cut(_attempt, 4);
        Write("fgh");
        await shipper.Ship(CancellationToken.None);

        Assert.Equal("0123456789abcdefgh", _data.Log(_attempt));
    }

    /// <summary>As <c>echo text > /dev/stderr</c> does in a task that has no pipe to print to.</summary>
    [Fact]
    public async Task A_file_that_is_as_long_again_since_it_was_emptied_is_new()
    {
        var shipper = Shipper();
        Write("before\n");
        await shipper.Ship(CancellationToken.None);

        await File.WriteAllTextAsync(LogFile, "warning\nand more\n");
        await shipper.Ship(CancellationToken.None);

        Assert.Equal("before\nwarning\nand more\n", _data.Log(_attempt));
    }

    [Fact]
    public async Task A_file_that_its_task_emptied_goes_on_from_its_new_start()
    {
        var shipper = Shipper();
        Write("0123456789");
        await shipper.Ship(CancellationToken.None);

        File.WriteAllText(LogFile, "");
        await shipper.Ship(CancellationToken.None);
        Write("new");
        await shipper.Ship(CancellationToken.None);

        Assert.Equal("0123456789new", _data.Log(_attempt));
    }

    [Fact]
    public async Task Blocks_that_have_arrived_go_back_to_the_disk_and_positions_stay()
    {
        var limits = new LogLimits();
        var shipper = new LogShipper(_attempt, LogFile, _data, new LogBudget(int.MaxValue), limits);
        var text = string.Concat(Enumerable.Range(0, 600_000).Select(i => $"{i:D9}\n"));
        Write(text);

        await shipper.Ship(CancellationToken.None);
        Write("end");
        await shipper.Ship(CancellationToken.None);

        Assert.Equal(text + "end", _data.Log(_attempt));
        Assert.Equal(text.Length + 3, new FileInfo(LogFile).Length);
    }

    private LogShipper Shipper() => new(_attempt, LogFile, _data, new LogBudget(int.MaxValue), s_limits);

    private void Write(string text) => File.AppendAllBytes(LogFile, Encoding.UTF8.GetBytes(text));
}
