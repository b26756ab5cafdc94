using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Metrics;

/// <summary>Finds the steps that <c>progressPattern</c> describes in the log of an attempt.</summary>
internal sealed class ProgressLines(string log, string pattern)
{
    /// <summary>Of a program that prints more between two reads, only the newest lines count.</summary>
    private const int ReadAtMost = 256 * 1024;

    private readonly Regex _pattern = ProgressPatterns.Parse(pattern);
    private long _position, _total;

    public bool HasMatched { get; private set; }

    /// <param name="take">Gets each step of the new lines, and the last total that was printed, or 0.</param>
    public void Read(Action<long, long> take)
    {
        if (!File.Exists(log)) return;
        using var file = FileCalls.OpenToRead(log);
        var length = RandomAccess.GetLength(file);
        if (length < _position) _position = 0;
        var from = Math.Max(_position, length - ReadAtMost);
        var bytes = new byte[length - from];
        var whole = bytes.AsSpan(0, RandomAccess.Read(file, bytes, from)).LastIndexOfAny("\r\n"u8) + 1;
        var text = Regex.Replace(Encoding.UTF8.GetString(bytes, 0, whole), @"\e\[[0-9;?]*[A-Za-z]", "");
        var lines = text.Split('\r', '\n').Skip(from > _position ? 1 : 0);
        _position = from + whole;
        try
        {
            foreach (var line in lines.Where(line => !line.StartsWith("[lepton: ", StringComparison.Ordinal)))
            {
                var groups = _pattern.Match(line).Groups;
                _total = Number(groups[ProgressPatterns.Total]) ?? _total;
                if (Number(groups[ProgressPatterns.Step]) is not { } step) continue;
                HasMatched = true;
                take(step, _total);
            }
        }
        catch (RegexMatchTimeoutException)
        {
            // The next lines have a newer step.
        }
    }

    private static long? Number(Group group) =>
        long.TryParse(group.ValueSpan, NumberStyles.Number, CultureInfo.InvariantCulture, out var n) ? n : null;
}
