using Lepton.Agent.Attempts;
using Lepton.Agent.Metrics;
using Lepton.Model;

namespace Lepton.Agent.Tests.Metrics;

/// <summary>The last value of a metric is the one that the task meant. PyTorch 2.10 wrote the event files.</summary>
public sealed class LastValueTests : IDisposable
{
    private readonly AttemptFolder _folder = new(Directory.CreateTempSubdirectory("lepton-metrics-").FullName);
    private readonly RunMetrics _metrics;

    public LastValueTests()
    {
        AttemptFolder.Make(_folder.Path);
        var assignment = Path.Combine(_folder.Path, AttemptFolder.AssignmentName);
        File.WriteAllText(assignment, "");
        File.SetLastWriteTimeUtc(assignment, DateTime.UtcNow.AddHours(-1));
        _metrics = new(_folder, TimeProvider.System);
    }

    public void Dispose() => Directory.Delete(_folder.Path, recursive: true);

    [Theory]
    [InlineData("""{"name": "loss", "value": NaN, "step": 3}""", "NaN")]
    [InlineData("""{"name": "loss", "step": 3, "value": -Infinity}""", "-Infinity")]
    [InlineData("""{"name": "loss", "value": "Infinity", "step": 3}""", "Infinity")]
    [InlineData("loss -nan 3", "NaN")]
    [InlineData("loss inf 3", "Infinity")]
    [InlineData("loss 1e999 3", "Infinity")]
    public void A_value_that_is_not_finite_replaces_the_one_before(string line, string value)
    {
        File.WriteAllLines(_folder.Metrics, ["loss 0.25 2", line]);

        Assert.Equal($"loss={value}", Last());
        Assert.Equal($"=\t3\t{value}\tloss", File.ReadLines(_folder.Series).Last());
    }

    [Fact]
    public void A_loss_that_diverged_in_TensorBoard_is_not_finite()
    {
        Put("diverged", "out/runs");

        Assert.Equal("loss=NaN", Last());
    }

    [Theory]
    [InlineData("out/runs/loss_train", "out/runs/loss_val", "loss_train/loss=0.25 loss_val/loss=2")]
    [InlineData("work/runs/loss_train", "work/runs/loss_val", "loss_train/loss=0.25 loss_val/loss=2")]
    [InlineData("out/a/fit", "out/b/fit", "a/fit/loss=0.25 b/fit/loss=2")]
    [InlineData("out/a/train", "out/b/train", "a/train/loss=0.25 b/train/loss=2")]
    [InlineData("out/runs", "out/runs/hparams", "hparams/loss=2 loss=0.25")]
    public void One_tag_in_two_folders_is_two_curves(string first, string second, string expected)
    {
        Put("loss-train", first);
        _metrics.Read(isLast: true);
        Put("loss-val", second);

        Assert.Equal(expected, Last());
    }

    [Fact]
    public void A_folder_that_was_removed_leaves_its_name_to_the_next()
    {
        Put("loss-val", "out/old");
        _metrics.Read(isLast: true);
        Directory.Delete(Path.Combine(_folder.Out, "old"), recursive: true);
        Put("loss-train", "out/new");

        Assert.Equal("loss=0.25", Last());
    }

    [Fact]
    public void A_copy_in_the_output_folder_is_no_second_curve_and_a_file_that_came_along_is_none()
    {
        Put("loss-train", "work/runs/today");
        Put("loss-train", "out/board");
        File.SetLastWriteTimeUtc(Put("loss-val", "work/runs/yesterday"), DateTime.UtcNow.AddDays(-1));

        Assert.Equal("loss=0.25", Last());
    }

    [Fact]
    public void A_rare_metric_stays_near_the_end_of_the_series()
    {
        File.WriteAllLines(_folder.Metrics, Enumerable.Range(1, 5000).Select(i => $"loss 1 {i}").Prepend("rare 7 1"));
        _metrics.Read();

        Assert.EndsWith("=\t1\t7\trare\n", File.ReadAllText(_folder.Series), StringComparison.Ordinal);
    }

    private string Last()
    {
        _metrics.Read(isLast: true);
        return string.Join(' ', _metrics.Values.Select(Text));

        static string Text(MetricValue value) => FormattableString.Invariant($"{value.Name}={value.Number}");
    }

    private string Put(string name, string folder)
    {
        var place = Directory.CreateDirectory(Path.Combine(_folder.Path, folder)).FullName;
        var path = Path.Combine(place, $"events.out.tfevents.{name}");
        var written = Path.Combine(AppContext.BaseDirectory, "Metrics", $"{name}.tfevents");
        File.WriteAllBytes(path, File.ReadAllBytes(written));
        return path;
    }
}
