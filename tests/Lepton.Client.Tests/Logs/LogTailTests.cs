using System.Text;
using Lepton.Client.Wire;

namespace Lepton.Client.Tests.Logs;

public sealed class LogTailTests
{
    private static async Task<string> Tail(string text, int lines, long first = 0)
    {
        var logs = new FakeLogs().Then(new("Succeeded", 1, true, text, First: first));
        var read = await logs.LastLines("t", new LogRead(), lines);
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text).AsSpan((int)read.Offset));
    }

    [Theory]
    [InlineData("a\nb\nc\n", 0, "")]
    [InlineData("a\nb\nc\n", 1, "c\n")]
    [InlineData("a\nb\nc", 1, "c")]
    [InlineData("a\nb\nc", 2, "b\nc")]
    [InlineData("a\nb\nc\n", 3, "a\nb\nc\n")]
    [InlineData("a\nb\nc\n", 9, "a\nb\nc\n")]
    [InlineData("a\n\n\n", 2, "\n\n")]
    [InlineData("\n", 1, "\n")]
    [InlineData("", 3, "")]
    public async Task Begins_at_the_last_lines(string text, int lines, string expected) => Assert.Equal(expected, await Tail(text, lines));

    [Fact]
    public async Task Finds_lines_far_from_the_end()
    {
        var text = string.Concat(Enumerable.Range(0, 50_000).Select(i => $"line {i}\n"));
        Assert.StartsWith("line 20000\n", await Tail(text, 30_000), StringComparison.Ordinal);
        Assert.Equal(text, await Tail(text, 50_000));
    }

    [Fact]
    public async Task Begins_at_the_first_byte_that_is_kept() => Assert.Equal("b\nc\n", await Tail("a\nb\nc\n", 9, 2));

    [Theory]
    [InlineData(2, "y\nz\n")]
    [InlineData(3, "(cut)\ny\nz\n")]
    [InlineData(9, "(cut)\ny\nz\n")]
    public async Task Begins_behind_what_is_left_out_of_a_long_log(int lines, string expected)
    {
        var logs = new CutLogs();
        var read = await logs.LastLines("t", new LogRead(), lines);
        Assert.Equal(expected, Encoding.UTF8.GetString((await logs.ReadLogAsync("t", read)).Bytes.Span));
        Assert.InRange(logs.Reads, 2, 4);
    }

    [Fact]
    public async Task Begins_at_the_start_where_there_is_no_attempt_yet()
    {
        var read = await new FakeLogs().Then(new("Pending", 0, false, "")).LastLines("t", new LogRead(), 5);
        Assert.Equal(new LogRead(), read);
    }

    /// <summary>A log of 10 MB of which the first three bytes and the end are kept.</summary>
    private sealed class CutLogs : Client.Testing.IRefusesCalls
    {
        private const long Length = 10_000_000;
        private static readonly byte[] s_head = "a\nb"u8.ToArray();
        private static readonly byte[] s_end = "(cut)\ny\nz\n"u8.ToArray();

        public int Reads { get; private set; }

        public Task<LogPage> ReadLogAsync(string id, LogRead read, CancellationToken cancel = default)
        {
            Reads++;
            var inHead = read.Offset < s_head.Length;
            var offset = inHead ? read.Offset : Math.Clamp(read.Offset, Length - s_end.Length, Length);
            var bytes = inHead ? s_head.AsMemory((int)offset) : s_end.AsMemory((int)(offset - (Length - s_end.Length)));
            return Task.FromResult(new LogPage
            {
                Task = id, TaskState = "Failed", Attempt = 1, NewestAttempt = 1, Offset = offset, Bytes = bytes[..Math.Min(bytes.Length, read.Limit)], First = 0, Length = Length, Complete = true,
            });
        }

        public Task<TaskDetail> GetTaskAsync(string id, CancellationToken cancel = default) => throw new NotSupportedException();

        public Task<Page<TaskSummary>> ListTasksAsync(TaskFilter filter, CancellationToken cancel = default) => throw new NotSupportedException();

        public Task<CancelAccepted> CancelTaskAsync(string id, CancelOptions options, CancellationToken cancel = default) => throw new NotSupportedException();

        public Task<TaskExplanation> ExplainAsync(string id, CancellationToken cancel = default) => throw new NotSupportedException();
    }
}
