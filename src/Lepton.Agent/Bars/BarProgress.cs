using System.Globalization;

namespace Lepton.Agent.Bars;

/// <summary>What the bars of an attempt say. The keeper writes it to the attempt's folder for the agent.</summary>
/// <param name="Bar">Grows when another bar is taken for the training's.</param>
/// <param name="Total">0 if it is not known.</param>
/// <param name="Moves">How often any bar has advanced.</param>
internal sealed record BarProgress(long Bar, long Step, long Total, long Moves)
{
    public const string FileName = "bar";

    public static BarProgress? Parse(string line) =>
        line.Split(' ').Select(Number).ToList() is [var bar, var step, var total, var moves]
            ? new(bar, step, total, moves)
            : null;

    public void Write(string folder)
    {
        try
        {
            WholeFile.Write(
                Path.Combine(folder, FileName), FormattableString.Invariant($"{Bar} {Step} {Total} {Moves}\n"));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next drawing is written again, and a full disk must not end the keeper.
        }
    }

    private static long Number(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : 0;
}
