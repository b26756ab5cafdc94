using System.Globalization;
using Microsoft.ML.Data;

namespace Scoring;

/// <summary>A handwritten digit of 8 by 8 pixels, each from 0 to 16.</summary>
internal sealed record Row([property: VectorType(Row.Size)] float[] Pixels)
{
    public const int Size = 64;

    /// <summary>Reads one row from each line of CSV. Columns after the pixels are ignored.</summary>
    public static async IAsyncEnumerable<Row> ReadAll(Stream csv)
    {
        using var reader = new StreamReader(csv);
        while (await reader.ReadLineAsync() is { } line) yield return Parse(line);
    }

    public static Row Parse(string line) => new([.. line.Split(',').Take(Size).Select(Pixel)]);

    private static float Pixel(string text) => float.TryParse(text, CultureInfo.InvariantCulture, out var pixel)
        ? pixel
        : throw new BadHttpRequestException($"The pixel '{text}' is no number.");
}

internal sealed record Score(int Digit, float Probability);
