using System.Buffers.Text;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Metrics;

/// <summary>Reads what attempts have reported: lines of time, step, value and name, with tabs between.</summary>
/// <remarks>A line with '=' for its time holds only a last value. One with '>' renames a series.</remarks>
internal sealed class SeriesReader
{
    private readonly SortedDictionary<string, List<Point>> _series = new(StringComparer.Ordinal);
    private readonly Dictionary<string, MetricValue> _last = new(StringComparer.Ordinal);

    private readonly record struct Point(double At, long Step, double Value);

    /// <summary>Names of all series that were read.</summary>
    public IReadOnlyCollection<string> Names => _series.Keys;

    /// <summary>Reads all of an attempt's, or only the end of it.</summary>
    /// <param name="tail">Bytes at the end; null: everything.</param>
    /// <exception cref="StoreUnavailableException">Where they lie nobody answers.</exception>
    public static async Task<SeriesReader> Read(ILogStore store, AttemptId attempt, int? tail, CancellationToken cancel) =>
        await Read(store, attempt, await store.Extent(attempt, cancel), tail, cancel);

    /// <param name="extent">Of what there is; null: nothing.</param>
    public static async Task<SeriesReader> Read(
        ILogStore store, AttemptId attempt, LogExtent? extent, int? tail, CancellationToken cancel)
    {
        var reader = new SeriesReader();
        if (extent is null) return reader;
        using var text = new MemoryStream();
        var offset = tail is { } last ? Math.Max(extent.First, extent.Length - last) : extent.First;
        while (offset < extent.Length)
        {
            var chunk = await store.Read(attempt, offset, DataRoutes.MaxLogChunk, cancel);
            if (chunk.Bytes.IsEmpty) break;
            text.Write(chunk.Bytes.Span);
            offset = chunk.Offset + chunk.Bytes.Length;
        }

        reader.Take(text.GetBuffer().AsSpan(0, (int)text.Length));
        return reader;
    }

    /// <summary>Lines that are none, and halves of lines, are passed over.</summary>
    public void Take(ReadOnlySpan<byte> text)
    {
        foreach (var range in text.Split((byte)'\n'))
        {
            var line = text[range];
            if (line.StartsWith(">\t"u8) && Encoding.UTF8.GetString(line).Split('\t') is [_, var from, var to])
            {
                if (_series.Remove(from, out var moved)) _series[to] = moved;
                if (_last.Remove(from, out var last)) _last[to] = last with { Name = to };
                continue;
            }

            var (isPoint, at) = (!line.StartsWith("=\t"u8), 0L);
            if (!isPoint) line = line[2..];
            if ((isPoint && !Number(ref line, out at)) || !Number(ref line, out long step)) continue;
            if (!Utf8Parser.TryParse(line, out double value, out var used) || used >= line.Length || line[used] != '\t') continue;
            var name = Encoding.UTF8.GetString(line[(used + 1)..]);
            if (name.Length == 0) continue;
            _last[name] = MetricValue.Of(name, value, step);
            if (!isPoint) continue;
            if (!_series.TryGetValue(name, out var points)) _series.Add(name, points = []);
            points.Add(new Point(at / 1000.0, step, value));
        }
    }

    public ImmutableSortedDictionary<string, MetricValue> Last() =>
        _last.ToImmutableSortedDictionary(StringComparer.Ordinal);

    /// <param name="names">Empty: all.</param>
    /// <param name="most">Points of each.</param>
    public IEnumerable<MetricSeries> Curves(int attempt, ImmutableArray<string> names, int most) =>
        from series in _series
        where names.IsEmpty || names.Contains(series.Key)
        let shown = Thinned(series.Value, most)
        select new MetricSeries
        {
            Name = series.Key,
            Attempt = attempt,
            Count = series.Value.Count,
            Min = series.Value.Min(p => p.Value),
            Max = series.Value.Max(p => p.Value),
            Last = series.Value[^1].Value,
            Steps = [.. shown.Select(p => p.Step)],
            Values = [.. shown.Select(p => p.Value)],
            Times = [.. shown.Select(p => p.At)],
        };

    /// <summary>The same lines with fewer points, as they were written.</summary>
    /// <param name="most">Points of each series.</param>
    public byte[] Text(int most)
    {
        var text = new StringBuilder();
        var lines =
            from series in _series
            from point in Thinned(series.Value, most)
            orderby point.At
            select (series.Key, point);
        foreach (var (name, (at, step, value)) in lines)
        {
            text.Append(CultureInfo.InvariantCulture, $"{at * 1000:F0}\t{step}\t{value:R}\t{name}\n");
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <summary>Of each stretch the lowest and the highest, so that a curve looks as it would with all of them.</summary>
    private static List<Point> Thinned(List<Point> all, int most)
    {
        if (all.Count <= most) return all;
        var shown = new List<Point>(most) { all[0] };
        var stretches = Math.Max(1, (most - 2) / 2);
        for (var i = 0; i < stretches; i++)
        {
            var (from, to) = (1 + (int)((long)i * (all.Count - 2) / stretches), 1 + (int)((long)(i + 1) * (all.Count - 2) / stretches));
            var (low, high) = (from, from);
            for (var k = from; k < to; k++)
            {
                if (all[k].Value < all[low].Value) low = k;
                if (all[k].Value > all[high].Value) high = k;
            }

            shown.Add(all[Math.Min(low, high)]);
            if (low != high) shown.Add(all[Math.Max(low, high)]);
        }

        shown.Add(all[^1]);
        return shown;
    }

    private static bool Number(ref ReadOnlySpan<byte> line, out long number)
    {
        if (!Utf8Parser.TryParse(line, out number, out var used) || used >= line.Length || line[used] != '\t') return false;
        line = line[(used + 1)..];
        return true;
    }
}
