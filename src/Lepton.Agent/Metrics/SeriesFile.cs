using System.Globalization;
using System.Text;
using Lepton.Model;

namespace Lepton.Agent.Metrics;

/// <summary>
/// The values of an attempt in the order in which they came, as the region keeps them: a line for each with time, step,
/// value and name.
/// </summary>
/// <remarks>
/// Of a long series fewer and fewer values are kept, evenly: the first <see cref="Whole"/>, then each second of as many,
/// then each fourth. So a task that reports without end fills neither disk nor region.
/// A line that begins with '=' in place of the time holds a last value that is no point of a curve. One that begins
/// with '>' renames a curve.
/// </remarks>
internal sealed class SeriesFile(string path)
{
    public const int Whole = 10_000;

    /// <summary>The region reads last values from twice as many bytes at the end of the file.</summary>
    private const int RepeatAfterChars = 16 * 1024;

    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _writtenAt = new(StringComparer.Ordinal);
    private readonly StringBuilder _lines = new();
    private long _saved;

    public void Add(MetricPoint point, DateTimeOffset now)
    {
        if (!double.IsFinite(point.Value))
        {
            _writtenAt.Remove(point.Name);
            return;
        }

        var count = _counts.GetValueOrDefault(point.Name);
        _counts[point.Name] = count + 1;
        if (count % Step(count) != 0) return;
        Write(FormattableString.Invariant($"{(point.At ?? now).ToUnixTimeMilliseconds()}"), point);
    }

    /// <summary>Adds the last values that are not finite, or that lie too far from the end of the file.</summary>
    public void Repeat(IEnumerable<MetricValue> last)
    {
        var before = _saved + _lines.Length - RepeatAfterChars;
        foreach (var value in last.Where(value => !_writtenAt.TryGetValue(value.Name, out var at) || at < before))
        {
            Write("=", new MetricPoint(value.Name, value.Number, value.Step));
        }
    }

    public void Rename(string from, string to)
    {
        _lines.Append(CultureInfo.InvariantCulture, $">\t{from}\t{to}\n");
        _writtenAt.Remove(from);
        if (_counts.Remove(from, out var count)) _counts[to] = count;
    }

    /// <summary>Writes what was added. Where the disk takes nothing, it is lost: the task goes on.</summary>
    public void Save()
    {
        if (_lines.Length == 0) return;
        try
        {
            File.AppendAllText(path, _lines.ToString());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The last value of each name travels with the beats all the same.
        }

        _saved += _lines.Length;
        _lines.Clear();
    }

    private void Write(string time, MetricPoint point)
    {
        _writtenAt[point.Name] = _saved + _lines.Length;
        _lines.Append(CultureInfo.InvariantCulture, $"{time}\t{point.Step}\t{point.Value:R}\t{point.Name}\n");
    }

    /// <summary>Doubles with each further <see cref="Whole"/> values that are kept.</summary>
    private static long Step(long count)
    {
        var (step, from) = (1L, (long)Whole);
        while (count >= from) (step, from) = (step * 2, from + (Whole * step * 2));
        return step;
    }
}
