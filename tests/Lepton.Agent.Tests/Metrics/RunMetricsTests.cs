using Lepton.Agent.Attempts;
using Lepton.Agent.Metrics;
using Lepton.Model;

namespace Lepton.Agent.Tests.Metrics;

public sealed class RunMetricsTests : IDisposable
{
    private readonly AttemptFolder _folder = new(Directory.CreateTempSubdirectory("lepton-metrics-").FullName);

    public RunMetricsTests() => Directory.CreateDirectory(_folder.Out);

    public void Dispose() => Directory.Delete(_folder.Path, recursive: true);

    private RunMetrics New() => new(_folder, TimeProvider.System);

    private string[] Series() => [.. File.ReadAllLines(_folder.Series).Select(l => string.Join(' ', l.Split('\t').Skip(1)))];

    [Fact]
    public void Keeps_the_last_value_of_each_name_and_writes_all()
    {
        File.WriteAllText(_folder.Metrics, "loss 0.5 1\nacc 0.1 1\nloss 0.25 2\n");
        var metrics = New();
        Assert.True(metrics.Read());
        Assert.False(metrics.Read());
        Assert.Equal([new MetricValue("acc", 0.1, 1), new MetricValue("loss", 0.25, 2)], metrics.Values);
        Assert.Equal(["1 0.5 loss", "1 0.1 acc", "2 0.25 loss"], Series());
    }

    [Fact]
    public void An_agent_that_takes_over_knows_the_last_values_and_writes_nothing_twice()
    {
        File.WriteAllText(_folder.Metrics, "loss 0.5 1\n");
        New().Read();
        File.AppendAllText(_folder.Metrics, "loss 0.25 2\n");
        var next = New();
        Assert.True(next.Read());
        Assert.Equal([new MetricValue("loss", 0.25, 2)], next.Values);
        Assert.Equal(["1 0.5 loss", "2 0.25 loss"], Series());
    }

    [Fact]
    public void What_the_agent_measures_stands_in_the_series_only()
    {
        var metrics = New();
        metrics.Add([new MetricPoint("device.0.busy", 90, 0)]);
        Assert.Empty(metrics.Values);
        Assert.Equal(["0 90 device.0.busy"], Series());
    }

    [Fact]
    public void Names_beyond_the_limit_are_not_kept_but_known_ones_go_on()
    {
        File.WriteAllLines(_folder.Metrics, Enumerable.Range(0, 300).Select(i => $"m{i:D3} {i}").Append("m000 77"));
        var metrics = New();
        metrics.Read();
        Assert.Equal(MetricValue.NamesKept, metrics.Values.Length);
        Assert.StartsWith("the metric 'm256' is not kept", Assert.Single(metrics.Remarks()), StringComparison.Ordinal);
        Assert.Equal(77, metrics.Values[0].Value);
    }

    [Fact]
    public void Says_once_what_was_no_figure()
    {
        File.WriteAllText(_folder.Metrics, "epoch 1 of 3\nepoch 2 of 3\n");
        var metrics = New();
        metrics.Read();
        Assert.Contains("'epoch 1 of 3'", Assert.Single(metrics.Remarks()), StringComparison.Ordinal);
        Assert.Empty(metrics.Remarks());
    }

    /// <summary>As TensorBoard's own writer has written them: like PyTorch, and like Keras.</summary>
    [Fact]
    public void Reads_the_event_files_of_TensorBoard()
    {
        foreach (var (name, place) in new[] { ("torch", "runs/now"), ("keras", "logs/validation") })
        {
            Directory.CreateDirectory(Path.Combine(_folder.Out, place));
            File.Copy(Path.Combine(AppContext.BaseDirectory, "Metrics", $"{name}.tfevents"), Path.Combine(_folder.Out, place, "events.out.tfevents.1700000000.host"));
        }

        var metrics = New();
        Assert.True(metrics.Read(isLast: true));
        Assert.Equal(
            [new("<b>acc</b>", 0.5, 20), new("loss", 0.1, 20), new("validation/epoch_loss", 0.5, 20), new MetricValue("validation/lr", 0.75, 20)],
            metrics.Values);
        Assert.Equal(12, Series().Length);
        Assert.StartsWith("1700000000500\t0\t", File.ReadLines(_folder.Series).First(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_event_file_that_is_damaged_or_half_written_harms_nothing()
    {
        var whole = File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Metrics", "torch.tfevents"));
        var path = Path.Combine(_folder.Out, "a.tfevents.1");
        File.WriteAllBytes(path, whole[..^5]);
        var metrics = New();
        metrics.Read(isLast: true);
        Assert.Equal(10, metrics.Values.Single(v => v.Name == "loss").Step);
        File.WriteAllBytes(path, whole);
        metrics.Read(isLast: true);
        Assert.Equal(20, metrics.Values.Single(v => v.Name == "loss").Step);

        for (var i = 0; i < whole.Length; i += 7)
        {
            var damaged = (byte[])whole.Clone();
            damaged[i] ^= 0xff;
            File.WriteAllBytes(path, damaged);
            New().Read(isLast: true);       // whatever it says, it ends
        }
    }

    [Fact]
    public void Of_an_endless_series_fewer_and_fewer_values_are_kept()
    {
        var path = _folder.Series;
        var series = new SeriesFile(path);
        for (var i = 0; i < SeriesFile.Whole * 7; i++) series.Add(new MetricPoint("x", i, i), DateTimeOffset.UnixEpoch);
        series.Save();
        Assert.Equal(SeriesFile.Whole * 3, File.ReadLines(path).Count());
    }
}
