using System.Globalization;
using System.Text;
using Lepton.Server.Metrics;

namespace Lepton.Server.Tests.Lists;

public sealed class SeriesReaderTests
{
    private readonly SeriesReader _reader = new();

    [Fact]
    public void Passes_over_what_is_no_point()
    {
        _reader.Take("1000\t1\t0.5\tloss\n1000\tx\t0.5\tloss\n2000\t2\t0.25\tloss\n2000\t2\t1\t\n3000\t3\t0."u8);
        var curve = Assert.Single(_reader.Curves(1, [], 100));
        Assert.Equal([1L, 2L], curve.Steps);
        Assert.Equal([0.5, 0.25], curve.Values);
    }

    /// <summary>A peak of one point must not vanish from a long curve.</summary>
    [Fact]
    public void A_long_curve_keeps_its_peaks_and_its_ends()
    {
        var text = new StringBuilder();
        for (var i = 0; i < 5000; i++) text.Append(CultureInfo.InvariantCulture, $"{i}\t{i}\t{(i == 3333 ? 99 : i % 7)}\tloss\n");
        _reader.Take(Encoding.UTF8.GetBytes(text.ToString()));

        var curve = Assert.Single(_reader.Curves(1, ["loss"], 100));

        Assert.InRange(curve.Steps.Length, 50, 100);
        Assert.Equal((0L, 4999L, 5000), (curve.Steps[0], curve.Steps[^1], curve.Count));
        Assert.Contains(3333L, curve.Steps);
        Assert.Equal(curve.Steps.Order(), curve.Steps);
        Assert.Empty(_reader.Curves(1, ["other"], 100));
    }
}
