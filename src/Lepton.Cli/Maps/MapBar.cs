using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Maps;

/// <summary>Draws the progress of a map, and estimates its end from the rate since its first results.</summary>
internal sealed class MapBar
{
    private const int Cells = 16;

    private (long At, int Finished, int Total)? _first;

    /// <summary><c>[######----------] 40%  398 of 1,000 items, 2 failed, 1m left</c></summary>
    public string Line(MapProgress map, TimeProvider time)
    {
        if (map.Total is not (> 0 and var total)) return MapWords.Counts(map);
        var finished = map.Succeeded + map.Failed;
        if (_first is not { Finished: > 0 } first || first.Total != total || first.Finished > finished)
        {
            _first = first = (time.GetTimestamp(), finished, total);
        }

        var cells = new string('#', (int)((long)Cells * finished / total)).PadRight(Cells, '-');
        var line = $"[{cells}] {100L * finished / total}%  {MapWords.Counts(map)}";
        if (finished == first.Finished || finished == total) return line;
        var seconds = time.GetElapsedTime(first.At).TotalSeconds * (total - finished) / (finished - first.Finished);
        return $"{line}, {Words.Span(TimeSpan.FromSeconds(Math.Min(seconds, int.MaxValue)))} left";
    }
}
