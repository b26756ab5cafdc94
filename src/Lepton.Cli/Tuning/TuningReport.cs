using System.Collections.Immutable;
using System.Globalization;
using Lepton.Client.Wire;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Tuning;
using Lepton.Specs;

namespace Lepton.Cli.Tuning;

/// <summary>The result of <c>lepton tune</c>, as <c>-o json</c> writes it.</summary>
/// <param name="Earlier">The waits of the earlier half under the current settings.</param>
/// <param name="Best">Null: the search found nothing better.</param>
/// <param name="RegionFile">The text for <c>lepton region apply</c>. Null: nothing is proposed.</param>
internal sealed record TuningReport(
    string Region,
    TuningVerdict Verdict,
    int Jobs,
    int Nodes,
    DateTimeOffset SplitAt,
    ulong Seed,
    int Replays,
    bool RanOutOfTime,
    WaitFigures Earlier,
    TestedSettings? Best,
    string? RegionFile)
{
    /// <summary>Null if the budget ended before the other order was replayed.</summary>
    public TestedOrder? Order { get; init; }

    public static TuningReport Of(History history, RecordedWork work, TuningOptions options, TuningResult result)
    {
        var best = result.Best is { } found ? TestedSettings.Of(HistoryMap.SettingsOf(history), found) : null;
        return new(
            history.Region,
            result.Verdict,
            work.Jobs.Length,
            work.Nodes.Length,
            result.SplitAt,
            options.Seed,
            result.Replays,
            result.RanOutOfTime,
            WaitFigures.Of(result.Earlier),
            best,
            result.Verdict == TuningVerdict.Proposed ? FileOf(history, best!.Changes) : null);
    }

    /// <summary>An applied section replaces the whole section, so the file repeats the fields that stay.</summary>
    private static string FileOf(History history, ImmutableArray<SettingDetail> changes)
    {
        var changed = changes.ToDictionary(change => change.Field.Split('.')[^1]);
        var fields = history.Planning.SetItems(changed.Select(c => KeyValuePair.Create(c.Key, c.Value.To!))).Select(
            field => $"  {field.Key}: {field.Value}"
                + (changed.TryGetValue(field.Key, out var change) ? $"  # now {change.From}\n" : "\n"));
        return $"region: {history.Region}\nplanning:\n{string.Concat(fields)}";
    }
}

/// <summary>Settings, and the waits of the later half without and with them.</summary>
/// <param name="RatioLow">With <paramref name="RatioHigh"/>, the 90 % confidence interval of the ratio.</param>
internal sealed record TestedSettings(
    ImmutableArray<SettingDetail> Changes,
    WaitFigures Before,
    WaitFigures After,
    double WaitRatio,
    double RatioLow,
    double RatioHigh)
{
    public static TestedSettings Of(TunedSettings current, Candidate found) => new(
        [
            .. from pair in FieldsOf(current).Zip(FieldsOf(found.Settings))
               where pair.First != pair.Second
               select new SettingDetail
               {
                   Field = $"planning.{pair.First.Name}", From = pair.First.Value, To = pair.Second.Value,
               },
        ],
        WaitFigures.Of(found.Before),
        WaitFigures.Of(found.After),
        Math.Round(found.Ratio, 4),
        Math.Round(found.Interval.Low, 4),
        Math.Round(found.Interval.High, 4));

    private static (string Name, string Value)[] FieldsOf(TunedSettings settings) =>
    [
        ("minimumRun", SettingsText.Of(settings.MinimumRun)),
        ("reservations", settings.Reservations.ToString(CultureInfo.InvariantCulture)),
        ("reserveAfter", SettingsText.Of(settings.ReserveAfter)),
        ("usageHalfLife", SettingsText.Of(settings.UsageHalfLife)),
    ];
}

/// <summary>The waits of one replay.</summary>
internal sealed record WaitFigures(
    int Tasks, double MeanSeconds, double P95Seconds, double MaxSeconds, double? LargeMeanSeconds, int Unplaced)
{
    public static WaitFigures Of(Waits waits) => new(
        waits.Tasks,
        Math.Round(waits.Mean, 3),
        Math.Round(waits.P95, 3),
        Math.Round(waits.Longest, 3),
        waits.LargeMean is { } large ? Math.Round(large, 3) : null,
        waits.Unplaced);
}
