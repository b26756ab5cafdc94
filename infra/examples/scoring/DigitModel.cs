using System.Globalization;
using System.IO.Compression;
using Microsoft.ML;
using Microsoft.ML.Data;
using Microsoft.ML.Trainers;
using Microsoft.ML.Transforms;

namespace Scoring;

/// <summary>A multinomial logistic regression that reads handwritten digits.</summary>
internal sealed class DigitModel
{
    /// <summary>The other 797 rows of the data are left for scoring.</summary>
    private const int TrainingRows = 1000;

    private static readonly string s_saved = Path.Combine(AppContext.BaseDirectory, "model.zip");

    private readonly MLContext _ml = new();
    private readonly ITransformer _model;

    public DigitModel() => _model = _ml.Model.Load(s_saved, out _);

    public static void TrainUnlessSaved()
    {
        if (File.Exists(s_saved)) return;
        var ml = new MLContext(seed: 1);
        var data = ml.Data.LoadFromEnumerable(Examples().Take(TrainingRows).ToList());
        var options = new LbfgsMaximumEntropyMulticlassTrainer.Options
        {
            FeatureColumnName = nameof(Row.Pixels),
            MaximumNumberOfIterations = 30,
            NumberOfThreads = 1,
        };
        // With keys in the order of their values, a score's position is its digit.
        var keyed = ml.Transforms.Conversion
            .MapValueToKey(nameof(Example.Label), keyOrdinality: ValueToKeyMappingEstimator.KeyOrdinality.ByValue)
            .Fit(data).Transform(data);
        var trained = ml.MulticlassClassification.Trainers.LbfgsMaximumEntropy(options).Fit(keyed);
        ml.Model.Save(trained, keyed.Schema, $"{s_saved}.new");
        File.Move($"{s_saved}.new", s_saved, overwrite: true);
    }

    public List<Score> Predict(IEnumerable<Row> rows) =>
    [
        .. from shares in _model.Transform(_ml.Data.LoadFromEnumerable(rows)).GetColumn<float[]>("Score")
           let best = shares.Max()
           select new Score(Array.IndexOf(shares, best), best),
    ];

    private static IEnumerable<Example> Examples()
    {
        var file = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "digits.csv.gz"));
        using var reader = new StreamReader(new GZipStream(file, CompressionMode.Decompress));
        while (reader.ReadLine() is { } line)
        {
            yield return new(Row.Parse(line).Pixels, int.Parse(line.Split(',')[^1], CultureInfo.InvariantCulture));
        }
    }

    private sealed record Example([property: VectorType(Row.Size)] float[] Pixels, int Label);
}
