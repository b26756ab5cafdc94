using System.Collections.Frozen;
using System.Text.RegularExpressions;

namespace Lepton.Contracts;

/// <summary>What the usual names of metrics tell about them.</summary>
internal static partial class MetricNames
{
    private static readonly FrozenSet<string> s_high = Set(
        "acc accuracy ap auc auprc aupr auroc bleu chrf cider corr correlation dice em f f1 fscore gain hit hits "
        + "iou jaccard kappa map match mcc meteor miou mrr ndcg pass pearson pearsonr precision psnr r2 recall return "
        + "returns reward rewards rouge rougel rougelsum score sensitivity spearman spearmanr specificity ssim success "
        + "throughput top");

    private static readonly FrozenSet<string> s_low = Set(
        "bpb bpc brier cer cost deviance distance ece eer err error errors fid latency logloss loss losses lpips mae "
        + "mape mse msle nll perplexity ppl regret rmse rmsle smape wer");

    private static readonly FrozenSet<string> s_heldOut = Set("dev eval holdout test val valid validation");

    /// <summary>Null if the name does not tell. A word for an error decides: <c>dice_loss</c> is a loss.</summary>
    public static bool? IsHighestBest(string metric) =>
        Has(metric, s_low) ? WordsOf(metric).Contains("neg") : Has(metric, s_high) ? true : null;

    /// <summary>A metric of data that was not trained on tells more.</summary>
    public static bool IsHeldOut(string metric) => Has(metric, s_heldOut);

    /// <summary>A loss that is not finite means that the training has diverged, whatever other metrics say.</summary>
    public static bool IsLoss(string metric) => WordsOf(metric).Contains("loss");

    /// <summary>The agent measures these; the task does not report them.</summary>
    public static bool IsOfDevice(string metric) => DeviceFigure().IsMatch(metric);

    private static bool Has(string metric, FrozenSet<string> words) => WordsOf(metric).Any(words.Contains);

    /// <summary><c>val_mIoU</c>, <c>valLoss</c> and <c>mAP50-95</c> each hold a known word.</summary>
    private static IEnumerable<string> WordsOf(string metric) => WholeWord().Matches(metric)
        .Concat(CamelWord().Matches(metric))
        .Select(word => word.Value.ToLowerInvariant())
        .SelectMany(word => word is "top" or "f" ? [] : new[] { word, word.TrimEnd([.. "0123456789"]) });

    private static FrozenSet<string> Set(string words) => words.Split(' ').ToFrozenSet(StringComparer.Ordinal);

    [GeneratedRegex("[A-Za-z]+[0-9]*")]
    private static partial Regex WholeWord();

    [GeneratedRegex("[A-Z]?[a-z]+[0-9]*|[A-Z]+(?![a-z])[0-9]*")]
    private static partial Regex CamelWord();

    [GeneratedRegex(@"^(device\.[0-9]+\.(busy|memory)|host\.(cpu|memory))$")]
    private static partial Regex DeviceFigure();
}
