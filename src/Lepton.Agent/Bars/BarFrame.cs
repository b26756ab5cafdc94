using System.Globalization;
using System.Text.RegularExpressions;

namespace Lepton.Agent.Bars;

/// <summary>The number of an epoch as a program prints it, and the number of all epochs if it prints that.</summary>
internal readonly record struct EpochNumber(long Number, long? Count);

/// <summary>One drawing of a progress bar of tqdm or Keras.</summary>
/// <param name="Total">0 if the bar has none.</param>
internal sealed partial record BarFrame(string Label, long Done, long Total, string Details, bool IsKeras)
{
    /// <summary>The text holds nothing but the bar, so a later drawing replaces all of it.</summary>
    public bool IsAlone { get; private init; }

    /// <summary>It counts bytes, or its label names other work than training.</summary>
    public bool IsOtherWork { get; private init; }

    public bool NamesTraining =>
        TrainingWord().IsMatch(Label) || Details.Contains("loss", StringComparison.OrdinalIgnoreCase);

    /// <summary>Null if the text is no bar.</summary>
    public static BarFrame? Parse(string printed)
    {
        var text = Escape().Replace(printed, "");
        var keras = Keras().Match(text);
        if ((keras.Success ? keras : Tqdm().Match(text)) is not { Success: true, Groups: var parts }) return null;
        var (label, details) = (parts["label"].Value, parts["details"].Value);
        return new(label, Number(parts["done"].Value), Number(parts["total"].Value), details, keras.Success)
        {
            IsAlone = parts["rest"].ValueSpan.IsWhiteSpace(),
            IsOtherWork = OtherWord().IsMatch(label) || OtherUnit().IsMatch(details),
        };
    }

    public static EpochNumber? EpochIn(string text) => Epoch().Match(text) is { Success: true, Groups: var parts }
        ? new(Number(parts[1].Value), parts[2].Success ? Number(parts[2].Value) : null)
        : null;

    /// <summary>tqdm can scale its numbers, as in 1.50k.</summary>
    private static long Number(string text)
    {
        var power = text is [.., var last] ? "kMGT".IndexOf(last) + 1 : 0;
        var isNumber = double.TryParse(power > 0 ? text[..^1] : text, CultureInfo.InvariantCulture, out var value);
        return isNumber ? (long)Math.Min(1e12, Math.Round(value * Math.Pow(1000, power))) : 0;
    }

    [GeneratedRegex(@"\x1b\[[0-?]*[ -/]*[@-~]")]
    private static partial Regex Escape();

    [GeneratedRegex(@"^(?<label>.{0,200}?)(?:[0-9]{1,3}%\|[^|]*\| *(?<done>[0-9.]{1,12}[kMGT]?)/"
        + @"(?<total>[0-9.]{1,12}[kMGT]?)|(?<done>[0-9]{1,12})(?:it|batch|steps?)) "
        + @"\[(?<details>[0-9]+:[0-9]{2}[^\]]*)\](?<rest>.*)")]
    private static partial Regex Tqdm();

    [GeneratedRegex(@"^ *(?<done>[0-9]{1,12})/(?:(?<total>[0-9]{1,12})|Unknown) (?:━+ |\[[=>.]+\] )?(?:- )?"
        + @"(?=ETA: |.*s/step)(?<details>(?:ETA: )?[0-9:]+s?(?: [0-9]+[mu]?s/step)?(?: - [\w/]+: [-+.e0-9]+)*)"
        + "(?<rest>.*)")]
    private static partial Regex Keras();

    [GeneratedRegex(@"\bepoch[:= \[]{1,3}([0-9]{1,6})\b(?: ?(?:/|of) ?([0-9]{1,6})\b)?", RegexOptions.IgnoreCase)]
    private static partial Regex Epoch();

    [GeneratedRegex(@"train|epoch|step|iter|loss|tun(e|ing)", RegexOptions.IgnoreCase)]
    private static partial Regex TrainingWord();

    [GeneratedRegex(@"\b(val|valid[a-z]*|eval[a-z]*|test(ing)?|dev)\b(?! ?(loss|acc|=))|predict|sanity|inference|"
        + @"sampling|tokeni[sz]|(down|up)load|^\W*(load|fetch|map\b|filter|generat|writ|sav|extract|pars|resolv|cast|"
        + @"read|pre-?process|prepar|scan|cach|convert|encod|index|build|comput|group|pack|skip|captur|finding)|"
        + @"\.[a-z]{2,11}: *$", RegexOptions.IgnoreCase)]
    private static partial Regex OtherWord();

    [GeneratedRegex(@"(B|bytes|examples|files?|shards?)/s|s/ ?(examples|files?|shards?)")]
    private static partial Regex OtherUnit();
}
