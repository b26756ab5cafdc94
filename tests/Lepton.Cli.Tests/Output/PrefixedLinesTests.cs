using System.Text;
using Lepton.Cli.Waiting;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Output;

public sealed class PrefixedLinesTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly PrefixedLines _lines;

    public PrefixedLinesTests() => _lines = new PrefixedLines("3| ", _time);

    [Fact]
    public void Verbatim_lines_keep_their_carriage_returns()
    {
        var lines = new PrefixedLines("3| ", _time) { IsVerbatim = true };
        Assert.True(lines.Take("a\rb"u8).IsEmpty);
        Assert.Equal("3| a\rb\r\n", Encoding.UTF8.GetString(lines.Take("\r\nc\r"u8).Span));
        Assert.Equal("3| c\r\n", Encoding.UTF8.GetString(lines.End().Span));
    }

    [Fact]
    public void Lines_come_whole_and_the_last_one_at_the_end()
    {
        Assert.Equal("3| one\n3| \n", Take("one\n\ntw"));
        Assert.Equal("", Take("o"));
        Assert.Equal("3| two\n3| three\n", Take("\r\nthree\n"));
        Take("rest");
        Assert.Equal("3| rest\n", End());
    }

    [Theory]
    [InlineData("\rstep 1", "\rstep 2", "\rstep 3")]
    [InlineData("step 1\r", "step 2\r", "step 3\r")]
    [InlineData("\rstep 0\rstep 1", "\rstep 1\rstep 2 \r", "step 3")]
    public void A_bar_is_seen_while_it_moves(string first, string second, string third)
    {
        Assert.Equal("3| step 1\n", Take(first));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.StartsWith("3| step 2", Take(second), StringComparison.Ordinal);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("3| step 3\n", Take(third));
        Assert.Equal("3| next\n", Take("\nnext\n"));
    }

    [Fact]
    public void A_fast_bar_is_shown_once_a_second_and_in_its_last_state()
    {
        var text = new StringBuilder();
        for (var i = 1; i <= 100; i++)
        {
            text.Append(Take($"\r{i}%"));
            _time.Advance(TimeSpan.FromMilliseconds(99));
        }

        text.Append(Take("\ndone\n"));

        var lines = text.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["3| 100%", "3| done"], lines[^2..]);
        Assert.InRange(lines.Length, 10, 12);
    }

    private string Take(string text) => Encoding.UTF8.GetString(_lines.Take(Encoding.UTF8.GetBytes(text)).Span);

    private string End() => Encoding.UTF8.GetString(_lines.End().Span);
}
