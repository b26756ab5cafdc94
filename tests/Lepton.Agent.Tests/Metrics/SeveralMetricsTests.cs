using System.Text;
using Lepton.Agent.Metrics;

namespace Lepton.Agent.Tests.Metrics;

public sealed class SeveralMetricsTests
{
    [Theory]
    [InlineData("""{"loss": 0.5, "acc": 0.8, "step": 3}""", "loss=0.5@3 acc=0.8@3")]
    [InlineData("""{"loss": NaN, "epoch": 2, "phase": "train"}""", "loss=NaN@2 epoch=2@2")]
    [InlineData("""{"val": {"loss": 1}}""", "val/loss=1@0")]
    [InlineData("loss=0.5, acc=1 step=7\r", "loss=0.5@7 acc=1@7")]
    [InlineData("""{"name": "loss", "value": "high", "step": 1}""", "")]
    [InlineData("epoch 3 is done", "")]
    [InlineData("{", "")]
    public void A_line_gives_each_of_its_numbers(string line, string points) => Assert.Equal(
        points,
        string.Join(' ', SeveralMetrics.OfLine(Encoding.UTF8.GetBytes(line))
            .Select(point => FormattableString.Invariant($"{point.Name}={point.Value}@{point.Step}"))));
}
