using System.Globalization;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Reads values in the forms of sbatch. Each method returns null for a text in another form.</summary>
internal static partial class SlurmValues
{
    /// <summary>One number is minutes, and two are minutes and seconds. After days, hours come first.</summary>
    public static TimeSpan? Time(string? text)
    {
        if (TimeForm().Match(text ?? "") is not { Success: true } time) return null;
        var parts = time.Groups["part"].Captures.Select(part => (long)Number(part.Value)).ToList();
        var days = time.Groups["days"];
        if (!days.Success && parts.Count < 3) parts.Insert(0, 0);
        var seconds = parts.Zip([3600, 60, 1], (part, unit) => part * unit).Sum();
        return TimeSpan.FromSeconds(seconds + (days.Success ? Number(days.Value) * 86_400L : 0));
    }

    /// <summary>A size without a unit is in MiB.</summary>
    public static decimal? Bytes(string? text)
    {
        if (SizeForm().Match(text ?? "") is not { Success: true } size) return null;
        if (Number(size.Groups[1].Value) == 0) return null;
        var unit = size.Groups[2].Success ? char.ToUpperInvariant(size.Groups[2].Value[0]) : 'M';
        return (decimal)Number(size.Groups[1].Value) * (1L << (10 * ("KMGT".IndexOf(unit) + 1)));
    }

    /// <summary>Reads <c>2</c>, <c>a100:2</c> and <c>a100</c>.</summary>
    public static (string? Model, int Count)? Gpus(string? text) => text?.Split(':') switch
    {
        [var count] when IsCount(count) => (null, Number(count)),
        [[_, ..] model] when char.IsAsciiLetter(model[0]) && !model.Contains(',') => (model.ToUpperInvariant(), 1),
        [[_, ..] model, var count] when IsCount(count) => (model.ToUpperInvariant(), Number(count)),
        _ => null,
    };

    /// <summary>Reads <c>1-9</c>, <c>0-15:4</c> and <c>1,3,8-9</c>, each with an optional <c>%4</c>.</summary>
    public static (List<(int First, int Count, int Step)> Ranges, int? Parallelism)? Array(string? text)
    {
        var halves = (text ?? "").Split('%');
        if (halves.Length > 2 || (halves is [_, var most] && !IsCount(most))) return null;
        var ranges = new List<(int, int, int)>();
        foreach (var part in halves[0].Split(','))
        {
            if (RangeForm().Match(part) is not { Success: true, Groups: var groups }) return null;
            var first = Number(groups[1].Value);
            var last = groups[2].Success ? Number(groups[2].Value) : first;
            var step = groups[3].Success ? Number(groups[3].Value) : 1;
            if (last < first || step == 0) return null;
            ranges.Add((first, ((last - first) / step) + 1, step));
        }

        return (ranges, halves.Length == 2 && Number(halves[1]) > 0 ? Number(halves[1]) : null);
    }

    private static bool IsCount(string text) => text.Length is > 0 and < 7 && text.All(char.IsAsciiDigit);

    private static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\A((?<days>[0-9]{1,4})-)?(?<part>[0-9]{1,7})(:(?<part>[0-9]{1,7})){0,2}\z")]
    private static partial Regex TimeForm();

    [GeneratedRegex(@"\A([0-9]{1,9})(?:([KMGTkmgt])[Bb]?)?\z")]
    private static partial Regex SizeForm();

    [GeneratedRegex(@"\A([0-9]{1,9})(?:-([0-9]{1,9})(?::([0-9]{1,9}))?)?\z")]
    private static partial Regex RangeForm();
}
