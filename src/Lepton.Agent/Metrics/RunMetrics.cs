using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Bars;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Sweeps;

namespace Lepton.Agent.Metrics;

/// <summary>
/// All figures that a task reports: lines in its metrics file, and TensorBoard event files in its folders. Keeps
/// the last value of each name, and writes all of them for the region.
/// </summary>
/// <remarks>
/// An agent that takes the attempt over reads everything again for the last values. How far the agent before it had come
/// stands beside the series, so that nothing is in there twice.
/// </remarks>
internal sealed class RunMetrics
{
    private const int NameLengthAtMost = 200;
    private const string Lines = "lines";

    private readonly AttemptFolder _folder;
    private readonly TimeProvider _time;
    private readonly bool _hasSecrets;
    private readonly bool _readsBars;
    private readonly ProgressLines? _printed;
    private readonly MetricsFile _file;
    private readonly EventFolder _events;
    private readonly SeriesFile _series;
    private readonly EarlyStopping? _rule;
    private readonly RungScores? _rungs;
    private readonly SortedDictionary<string, MetricValue> _last = new(StringComparer.Ordinal);
    private readonly HashSet<string> _told = new(StringComparer.Ordinal);
    private Dictionary<string, long>? _before;
    private ImmutableArray<MetricValue> _values = [];
    private string? _dropped;
    private BarProgress? _bar;

    public RunMetrics(AttemptFolder folder, TimeProvider time, TaskTemplate? template = null)
    {
        (_folder, _time, _hasSecrets) = (folder, time, template?.Secrets is { Count: > 0 });
        if (template?.ProgressPattern is { } pattern) _printed = new(folder.Log, pattern);
        _readsBars = template is { ProgressPattern: null } && ProgressDetectionHook.Applies(template);
        _file = new(folder.Metrics);
        _series = new(folder.Series);
        if (template?.EarlyStopping is { } rule) (_rule, _rungs) = (rule, new RungScores(rule));
        _events = new(folder, template?.Outputs.OrEmpty() ?? [], new CurveNames(Rename), time);
    }

    /// <summary>Gets each point that is read; null until the program has started.</summary>
    public ProgressMeter? Steps { get; set; }

    /// <summary>The last value of each name. Any thread may read it.</summary>
    public ImmutableArray<MetricValue> Values => _values;

    /// <summary>The scores at the rungs of early stopping. Any thread may read them.</summary>
    public ImmutableArray<double> Rungs => _rungs?.Scores ?? [];

    /// <summary>The task has a pattern for its progress, and has printed no such line.</summary>
    public bool LacksProgressLine => _printed is { HasMatched: false };

    /// <summary>Says why early stopping has never judged the task; null: it has, or there is none.</summary>
    public string? Unjudged() => _rule is null || !Rungs.IsEmpty
        ? null
        : $"earlyStopping never judged this task: it reported no '{_rule.Metric}' at step {_rule.MinSteps} or later";

    /// <summary>Begins with what earlier attempts had reported when the restored checkpoint was saved.</summary>
    public void Inherit(IEnumerable<MetricValue> earlier)
    {
        foreach (var value in earlier) _last.TryAdd(value.Name, value);
        _values = [.. _last.Values];
        _series.Repeat(_values);
    }

    /// <summary>Takes in what was written since the last call. True when a value changed.</summary>
    /// <param name="isLast">The task writes no more.</param>
    public bool Read(bool isLast = false)
    {
        _before ??= ReadState();
        var (now, changed) = (_time.GetUtcNow(), false);
        _file.Read((point, behind) => changed |= Take(point, now, behind > _before.GetValueOrDefault(Lines)));
        _events.Read((file, point, behind) => changed |= Take(point, now, behind > _before.GetValueOrDefault(file.Path)), isLast);
        _printed?.Read((step, total) => Steps?.Detect(0, step, total));
        if (_readsBars && (BarIn(_folder.Path) ?? BarIn(_folder.PodControl)) is { Moves: > 0 } bar && bar != _bar)
        {
            Steps?.Detect((_bar = bar).Bar, bar.Step, bar.Total);
        }

        if (!changed) return false;
        _values = [.. _last.Values];
        _series.Repeat(_values);
        _series.Save();
        SaveState();
        return true;
    }

    /// <summary>Keeps what the agent has measured beside the series of the task; only those travel with the beats.</summary>
    public void Add(IEnumerable<MetricPoint> measured)
    {
        var now = _time.GetUtcNow();
        foreach (var point in measured) _series.Add(point, now);
        _series.Repeat(_values);
        _series.Save();
    }

    /// <summary>Says what is not kept, each thing once.</summary>
    public IReadOnlyList<string> Remarks() => _file.Unknown is null && _dropped is null && !_events.HasTooMany
        ? []
        : [.. AllRemarks().Where(_told.Add)];

    private static BarProgress? BarIn(string folder)
    {
        var path = Path.Combine(folder, BarProgress.FileName);
        if (FileCalls.StateOf(path)?.Kind != FileKind.File) return null;
        using var file = FileCalls.OpenToRead(path);
        Span<byte> line = stackalloc byte[128];
        return BarProgress.Parse(Encoding.ASCII.GetString(line[..RandomAccess.Read(file, line, 0)]));
    }

    private IEnumerable<string> AllRemarks()
    {
        if (_file.Unknown is { } line)
        {
            // A quote that is cut or escaped could show a secret in spite of the mask.
            var quote = _hasSecrets ? "" : $": '{line}'";
            yield return $"a line of LEPTON_METRICS_FILE is not a metric and is ignored, as are all like it{quote}. "
                + "Write {\"loss\":0.25,\"step\":40}, or: loss 0.25 40";
        }

        if (_dropped is { } name)
        {
            yield return $"the metric '{OutputFiles.Shown(name)}' is not kept, and others may not be: a task has at "
                + $"most {MetricValue.NamesKept} names of {NameLengthAtMost} characters each";
        }

        if (_events.HasTooMany) yield return $"only the first {EventFolder.FilesAtMost} TensorBoard files are read";
    }

    private void Rename(string from, string to)
    {
        if (_last.Remove(from, out var value)) _last[to] = value with { Name = to };
        _series.Rename(from, to);
    }

    private bool Take(MetricPoint point, DateTimeOffset now, bool isNew)
    {
        if (point.Name == ProgressDetectionHook.MetricName)
        {
            if (_printed is null) Steps?.Detect(long.MaxValue, point.Step, (long)point.Value);
            return false;
        }

        // A pattern goes before event files, whose points have a time.
        var isStep = _printed is null || point.At is null;
        if (isStep && point.Name.Length <= NameLengthAtMost) Steps?.Take(point.Name, point.Value, point.Step, point.At);
        var isFull = _last.Count >= MetricValue.NamesKept && !_last.ContainsKey(point.Name);
        if (isFull || point.Name.Length > NameLengthAtMost)
        {
            _dropped ??= point.Name;
            return false;
        }

        _last[point.Name] = MetricValue.Of(point.Name, point.Value, point.Step);
        _rungs?.Take(point.Name, point.Value, point.Step);
        if (isNew) _series.Add(point, now);
        return true;
    }

    private Dictionary<string, long> ReadState()
    {
        var state = new Dictionary<string, long>(StringComparer.Ordinal);
        if (!File.Exists(_folder.SeriesState)) return state;
        foreach (var line in File.ReadLines(_folder.SeriesState))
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
            WholeFile.Write(_folder.SeriesState, text);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // An agent after this one may have some values twice.
        }
    }
}
