using System.Collections.Immutable;
using System.Globalization;
using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Metrics;

/// <summary>
/// All figures that a task reports: lines in its metrics file, and TensorBoard event files in its output folder. Keeps
/// the last value of each name, and writes all of them for the region.
/// </summary>
/// <remarks>
/// An agent that takes the attempt over reads everything again for the last values. How far the agent before it had come
/// stands beside the series, so that nothing is in there twice.
/// </remarks>
internal sealed class RunMetrics(AttemptFolder folder, TimeProvider time)
{
    /// <summary>Names beyond these are not kept: the values travel in every heartbeat.</summary>
    public const int NamesAtMost = 64;

    private const string Lines = "lines";

    private readonly MetricsFile _file = new(folder.Metrics);
    private readonly EventFolder _events = new(folder.Out, new(folder.Out, folder.OfTask), time);
    private readonly SeriesFile _series = new(folder.Series);
    private readonly SortedDictionary<string, MetricValue> _last = new(StringComparer.Ordinal);
    private Dictionary<string, long>? _before;
    private bool _isTold;

    public ImmutableArray<MetricValue> Values => [.. _last.Values];

    /// <summary>Takes in what was written since the last call. True when a value changed.</summary>
    /// <param name="isLast">The task writes no more.</param>
    public bool Read(bool isLast = false)
    {
        _before ??= ReadState();
        var (now, changed) = (time.GetUtcNow(), false);
        _file.Read((point, behind) => changed |= Take(point, now, behind > _before.GetValueOrDefault(Lines)));
        _events.Read((file, point, behind) => changed |= Take(point, now, behind > _before.GetValueOrDefault(file.Path)), isLast);
        if (!changed) return false;
        _series.Save();
        SaveState();
        return true;
    }

    /// <summary>Keeps what the agent has measured beside the series of the task; only those travel with the beats.</summary>
    public void Add(IEnumerable<MetricPoint> measured)
    {
        var now = time.GetUtcNow();
        foreach (var point in measured) _series.Add(point, now);
        _series.Save();
    }

    /// <summary>Once, what was in the metrics file and was no figure; null: nothing, or it was said.</summary>
    public string? Remark()
    {
        if (_isTold || _file.Unknown is not { } line) return null;
        _isTold = true;
        return $"a line of LEPTON_METRICS_FILE is not a metric and is ignored, as are all like it: '{line}'. "
            + "Write {\"name\":\"loss\",\"value\":0.25,\"step\":40}, or: loss 0.25 40";
    }

    private bool Take(MetricPoint point, DateTimeOffset now, bool isNew)
    {
        if (!_last.ContainsKey(point.Name) && _last.Count >= NamesAtMost) return false;
        _last[point.Name] = new MetricValue(point.Name, point.Value, point.Step);
        if (isNew) _series.Add(point, now);
        return true;
    }

    private Dictionary<string, long> ReadState()
    {
        var state = new Dictionary<string, long>(StringComparer.Ordinal);
        if (!File.Exists(folder.SeriesState)) return state;
        foreach (var line in File.ReadLines(folder.SeriesState))
        {
            var space = line.IndexOf(' ', StringComparison.Ordinal);
            if (space > 0 && long.TryParse(line.AsSpan(0, space), NumberStyles.None, CultureInfo.InvariantCulture, out var position)) state[line[(space + 1)..]] = position;
        }

        return state;
    }

    private void SaveState()
    {
        (string Path, long Position)[] read = [(Lines, _file.Position), .. _events.Files.Select(f => (f.Path, f.Position))];
        var text = string.Concat(read.Select(l => string.Create(CultureInfo.InvariantCulture, $"{l.Position} {l.Path}\n")));
        try
        {
            WholeFile.Write(folder.SeriesState, text);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // An agent after this one may have some values twice.
        }
    }
}
