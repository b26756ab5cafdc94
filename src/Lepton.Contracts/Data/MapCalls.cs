using System.Buffers;
using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>The routes by which an agent takes part in a map, and how a range is read from its file.</summary>
internal static class MapCalls
{
    public const string Exchange = "data/maps/{job}/{index:int}/{attempt:int}";

    /// <summary>All results of an earlier map of the attempt's job, in order.</summary>
    public const string Results = Exchange + "/results/{step}";

    public static string ExchangePath(AttemptId attempt) => $"data/maps/{DataRoutes.PathOf(attempt)}";

    public static string ResultsPath(AttemptId attempt, string step) =>
        $"{ExchangePath(attempt)}/results/{Uri.EscapeDataString(step)}";

    /// <summary>Opens the content of which a range is a part.</summary>
    public static async Task<Stream> Open(
        RangeResults range, Func<ArtifactRef, CancellationToken, Task<Stream>> fetch, CancellationToken cancel) =>
        range.Lines is { } lines ? new MemoryStream(lines) : await fetch(range.File, cancel);

    /// <summary>Copies the lines of a range, in constant memory.</summary>
    public static async Task CopyLines(RangeResults range, Stream file, Stream to, CancellationToken cancel)
    {
        var (line, first, end) = (0, range.Skip ?? 0, (range.Skip ?? 0) + range.Count);
        if (range.Offset is { } offset && file.CanSeek) (file.Position, line) = (offset, first);
        using var buffer = MemoryPool<byte>.Shared.Rent(1 << 16);
        while (line < end && await file.ReadAsync(buffer.Memory, cancel) is > 0 and var count)
        {
            var read = buffer.Memory[..count];
            var from = Advance(read.Span, ref line, first);
            var length = Advance(read.Span[from..], ref line, end);
            await to.WriteAsync(read.Slice(from, length), cancel);
        }

        if (line < end) throw new InvalidDataException($"The results from item {range.First} on are incomplete.");
    }

    /// <summary>The number of bytes before a line begins, or of all if it begins later.</summary>
    private static int Advance(ReadOnlySpan<byte> bytes, ref int line, int until)
    {
        var at = 0;
        for (; line < until; line++)
        {
            if (bytes[at..].IndexOf((byte)'\n') is not (>= 0 and var next)) return bytes.Length;
            at += next + 1;
        }

        return at;
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(ItemExchange))]
[JsonSerializable(typeof(ItemLeases))]
internal sealed partial class MapJson : JsonSerializerContext;
