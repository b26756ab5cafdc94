using Lepton.Client;

namespace Scoring;

internal sealed class Scorer(DigitModel model) : IMapBatchHandler<Row, Score>
{
    public static readonly MapFunction<Row, Score> Function = new("score-digits");

    public ValueTask<IReadOnlyList<Score>> HandleBatchAsync(IReadOnlyList<Row> items, CancellationToken cancel) =>
        items.All(row => row.Pixels.Length == Row.Size)
            ? new(model.Predict(items))
            : throw new ArgumentException($"A row needs {Row.Size} pixels.");
}
