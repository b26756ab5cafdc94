using Lepton.Agent.Metrics;

namespace Lepton.Agent.Tests.Metrics;

public sealed class MetricsFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();
    private readonly List<MetricPoint> _points = [];

    public void Dispose() => File.Delete(_path);

    private MetricsFile Read(MetricsFile? file = null)
    {
        file ??= new MetricsFile(_path);
        file.Read((point, _) => _points.Add(point));
        return file;
    }

    [Fact]
    public void Reads_only_whole_lines_and_each_once()
    {
        File.AppendAllText(_path, """{"name":"loss","value":0.5,"step":1}""" + "\n" + """{"name":"loss","value":0.2""");
        var file = Read();
        Assert.Equal([new MetricPoint("loss", 0.5, 1)], _points);
        File.AppendAllText(_path, ""","step":2}""" + "\n" + """{"name":"acc","value":1}""" + "\n");
        Read(file);
        Assert.Equal([new("loss", 0.5, 1), new("loss", 0.2, 2), new MetricPoint("acc", 1, 0)], _points);
        Assert.Null(file.Unknown);
    }

    [Theory]
    [InlineData("loss 0.25 40", "loss", 0.25, 40)]
    [InlineData("  loss\t-1e-3 \r", "loss", -0.001, 0)]
    [InlineData("""  {"value":3,"name":"a b","step":1.5} """, "a b", 3, 0)]
    [InlineData("""{"name":"<b>x</b>","value":1}""", "<b>x</b>", 1, 0)]
    public void Takes_figures_in_either_shape(string line, string name, double value, long step)
    {
        File.WriteAllText(_path, line + "\n");
        Assert.Null(Read().Unknown);
        Assert.Equal([new MetricPoint(name, value, step)], _points);
    }

    [Theory]
    [InlineData("hello")]
    [InlineData("epoch 3 of 10")]
    [InlineData("loss none 3")]
    [InlineData("loss 0.5 1.5")]
    [InlineData("[1]")]
    [InlineData("{}")]
    [InlineData("{\"name\":1,\"value\":2}")]
    [InlineData("{\"name\":\"x\",\"value\":\"y\"}")]
    [InlineData("{\"name\":\"x\",\"value\":1")]
    public void Names_the_first_line_that_is_no_figure_and_goes_on(string line)
    {
        File.WriteAllText(_path, $"\n{line}\nother words here now\nok 3 1\n");
        Assert.Equal(line, Read().Unknown);
        Assert.Equal([new MetricPoint("ok", 3, 1)], _points);
    }

    [Fact]
    public void A_file_that_is_not_there_has_no_values()
    {
        new MetricsFile(_path + ".none").Read((point, _) => _points.Add(point));
        Assert.Empty(_points);
    }
}
