using System.Text;
using Lepton.Linux;

namespace Lepton.Agent.Metrics;

/// <summary>
/// Follows the lines in which a task reports figures. A line that is none is passed over, so that a task is not ended by
/// its own chatter.
/// </summary>
internal sealed class MetricsFile(string path)
{
    private const int ReadAtMost = 256 * 1024;
    private const int ShownAtMost = 80;

    /// <summary>Everything before it was read.</summary>
    public long Position { get; private set; }

    /// <summary>The first line that was no figure; null: all were.</summary>
    public string? Unknown { get; private set; }

    /// <summary>Reads what was written since the last call.</summary>
    /// <param name="take">Gets each point, and the place behind its line.</param>
    public void Read(Action<MetricPoint, long> take)
    {
        if (!File.Exists(path)) return;
        using var file = new FileStream(FileCalls.OpenToRead(path), FileAccess.Read, bufferSize: 0);
        if (file.Length < Position) Position = 0;      // written anew
        if (file.Length == Position) return;
        var buffer = new byte[Math.Min(file.Length - Position, ReadAtMost)];
        while (true)
        {
            file.Position = Position;
            var read = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            var whole = buffer.AsSpan(0, read).LastIndexOf((byte)'\n') + 1;
            if (whole == 0)
            {
                if (read == ReadAtMost) Position += read;      // a line that long is none
                return;
            }

            foreach (var line in buffer.AsSpan(0, whole).Split((byte)'\n'))
            {
                var points = MetricPoint.OfLine(buffer.AsMemory(line)) is { } one
                    ? [one]
                    : SeveralMetrics.OfLine(buffer.AsSpan(line));
                foreach (var point in points) take(point, Position + line.End.Value + 1);
                if (points.Count == 0) Pass(buffer.AsSpan(line));
            }

            Position += whole;
        }
    }

    private void Pass(ReadOnlySpan<byte> line)
    {
        if (Unknown is not null || line.Trim(" \t\r"u8).IsEmpty) return;
        var text = new string([.. Encoding.UTF8.GetString(line).Where(c => !char.IsControl(c))]);
        Unknown = text.Length > ShownAtMost ? $"{text[..ShownAtMost]}..." : text;
    }
}
