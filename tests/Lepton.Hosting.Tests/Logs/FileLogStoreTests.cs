using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>Logs in a folder keep the contract.</summary>
public sealed class FileLogStoreTests : LogStoreContract, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly FileLogStore _logs;

    public FileLogStoreTests() => _logs = new FileLogStore(Small(_folder.Path));

    protected override ILogStore Logs => _logs;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Goes_on_after_a_restart_where_it_was()
    {
        await _logs.Append(Attempt, 0, new byte[1500], Cancel);

        var again = new FileLogStore(Small(_folder.Path));

        Assert.Equal(1500, (await again.Extent(Attempt, Cancel))!.Length);
        Assert.Equal(1600, await again.Append(Attempt, 1500, new byte[100], Cancel));
    }

    [Fact]
    public async Task Tells_how_much_it_keeps_and_for_how_long_nothing_came()
    {
        await _logs.Append(Attempt, 0, new byte[10], Cancel);
        foreach (var segment in Directory.GetFiles(_folder.Path, "*.seg", SearchOption.AllDirectories)) File.SetLastWriteTimeUtc(segment, DateTime.UtcNow - TimeSpan.FromHours(1));

        var extent = (await _logs.Extent(Attempt, Cancel))!;

        Assert.Equal(4096, extent.KeepsAtMost);
        Assert.True(extent.Quiet > TimeSpan.FromMinutes(59));
    }

    [Theory]
    [InlineData(100, 32)]
    [InlineData(19, 8)]
    [InlineData(4, 0)]
    public async Task A_long_log_waits_while_the_disk_is_low_and_is_then_kept_whole_in_few_files(long free, long taken)
    {
        var disk = DiskMarks.Of(free << 20, 200 << 20);
        var logs = new FileLogStore(new LogOptions { Root = _folder.Path }) { ReadDisk = _ => disk };
        var (piece, sent) = (new byte[1 << 20], 0L);
        async Task Send()
        {
            for (; sent < 32; sent++) await logs.Append(Attempt, sent * piece.Length, piece, Cancel);
        }

        var refusal = await Record.ExceptionAsync(Send);

        Assert.Equal((taken, taken < 32), (sent, refusal is StoreUnavailableException));
        disk = DiskMarks.Of(100 << 20, 200 << 20);
        await Send();
        var files = new DirectoryInfo(_folder.Path).GetFiles("*.seg", SearchOption.AllDirectories);
        Assert.Equal((6, 32L << 20), (files.Length, files.Sum(file => file.Length)));
        Assert.Equal(32L << 20, logs.SizeOf(Attempt.Task.Job));
    }

    /// <summary>As the last release left it: its beginning was dropped.</summary>
    [Fact]
    public async Task A_log_whose_beginning_is_gone_begins_where_it_did()
    {
        await _logs.Append(Attempt, 0, new byte[4096], Cancel);
        File.Delete(Directory.GetFiles(_folder.Path, "*.seg", SearchOption.AllDirectories).Min()!);

        Assert.Equal(1024, (await _logs.Extent(Attempt, Cancel))!.First);
        Assert.Equal(1024, (await _logs.Read(Attempt, 0, 10, Cancel)).Offset);
        await _logs.Append(Attempt, 4096, new byte[2048], Cancel);
        Assert.Equal(2048, (await _logs.Extent(Attempt, Cancel))!.First);
    }

    [Theory]
    [InlineData("../x", "y")]
    [InlineData("a", "b/c")]
    [InlineData(".", "x")]
    [InlineData("a", "b\0")]
    public async Task Refuses_an_id_that_cannot_be_a_path(string region, string key)
    {
        var attempt = new AttemptId(new TaskId(new JobId(new RegionId(region), key), 0), 1);

        await Assert.ThrowsAsync<ArgumentException>(() => _logs.Append(attempt, 0, new byte[] { 1 }, Cancel));
    }

    [Fact]
    public async Task Names_the_folder_that_takes_nothing()
    {
        var folder = Path.Combine(_folder.Path, "logs", "us-east.01jdx7k9");
        File.WriteAllText(folder, "a file where a folder should be");

        var error = await Assert.ThrowsAsync<StoreUnavailableException>(() => _logs.Append(Attempt, 0, new byte[] { 1 }, Cancel));

        Assert.Contains(Path.Combine(_folder.Path, "logs"), error.Message, StringComparison.Ordinal);
        File.Delete(folder);
        Assert.Equal(1, await _logs.Append(Attempt, 0, new byte[] { 1 }, Cancel));
    }

    [Fact]
    public void Lists_every_error_of_its_options() =>
        Assert.Equal(3, new LogOptions { Root = "", SegmentBytes = 10, MaxBytesPerAttempt = 12 }.Errors().Count);
}
