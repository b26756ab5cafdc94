using Microsoft.Extensions.Time.Testing;

namespace Lepton.Identity.Tests;

/// <summary>Tests the helpers of <c>src/Shared</c> in the smallest project that has them.</summary>
public sealed class SharedSourcesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-shared-").FullName;
    private readonly StringWriter _errors = new();
    private readonly FakeTimeProvider _time = new();

    private string Target => Path.Combine(_folder, "file");

    public void Dispose()
    {
        _errors.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_child_process_has_no_input_and_gives_both_outputs_and_its_code()
    {
        var said = await ChildProcess.Run(new("sh", ["-c", "cat; echo out; echo error >&2; exit 3"]), default);

        Assert.Equal((3, "out\n", "error\n"), (said.ExitStatus.ExitCode, said.StandardOutput, said.StandardError));
    }

    /// <summary>The pipe has no writer left only when the grandchild has ended.</summary>
    [Fact]
    public async Task A_cancelled_child_process_is_killed_with_its_children()
    {
        await ChildProcess.Run(new("mkfifo", [Target]), default);
        using var cancel = new CancellationTokenSource();
        var run = ChildProcess.Run(new("sh", ["-c", "sleep 3600 >\"$0\" & wait", Target]), cancel.Token);
        using var pipe = await Task.Run(() => File.OpenRead(Target));

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        Assert.Equal(-1, await Task.Run(pipe.ReadByte).WaitAsync(TimeSpan.FromMinutes(5)));
    }

    [Fact]
    public void A_write_to_a_full_disk_keeps_the_old_content_and_leaves_no_draft()
    {
        AtomicFile.Write(Target, "old");
        File.CreateSymbolicLink(Target + ".new", "/dev/full");

        Assert.Throws<IOException>(() => AtomicFile.Write(Target, "new"));

        Assert.Equal("old", File.ReadAllText(Assert.Single(Directory.GetFiles(_folder))));
    }

    [Fact]
    public void Concurrent_writers_leave_one_whole_file()
    {
        Parallel.For(0, 26, i => AtomicFile.Write(
            Target, new string((char)('a' + i), 9000), AtomicFile.Options.Concurrent));

        Assert.Matches(@"\A(.)\1{8999}\z", File.ReadAllText(Assert.Single(Directory.GetFiles(_folder))));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(2, 4)]
    [InlineData(int.MaxValue, 5)]
    public void Pauses_double_up_to_the_longest(int earlier, double seconds) => Assert.Equal(
        seconds, new Backoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5)).Pause(earlier).TotalSeconds);

    [Theory]
    [InlineData(false, 0, 1)]
    [InlineData(true, 0, 4)]
    [InlineData(true, 6, 9)]
    public async Task A_retry_counts_its_limit_from_the_first_failure(bool isTransient, int restarts, int expected)
    {
        var calls = 0;

        await Assert.ThrowsAsync<IOException>(() => new Backoff(TimeSpan.Zero, TimeSpan.Zero).Retry(
            Fail, _ => isTransient, TimeSpan.FromSeconds(3), _time, default, () => calls <= restarts));

        Assert.Equal(expected, calls);

        Task<int> Fail(CancellationToken cancel)
        {
            calls++;
            _time.Advance(TimeSpan.FromSeconds(1));
            throw new IOException();
        }
    }

    [Fact]
    public void A_failed_task_is_reported_and_a_cancelled_one_is_not()
    {
        BackgroundTask.Observe(Task.FromCanceled(new CancellationToken(true)), _errors);
        Assert.Empty(_errors.ToString());

        BackgroundTask.Observe(Task.FromException(new IOException("no disk")), _errors);
        Assert.Contains("no disk", _errors.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_loop_that_times_out_is_reported_and_restarted()
    {
        var runs = 0;

        await BackgroundTask.KeepRunning(
            _ => ++runs == 1 ? throw new TaskCanceledException("too late") : Task.CompletedTask, default, _errors);

        Assert.Equal(2, runs);
        Assert.Contains("too late", _errors.ToString(), StringComparison.Ordinal);
    }
}
