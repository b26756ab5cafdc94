using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;

namespace Lepton.Server.Costs;

/// <summary>Costs as the API tells them.</summary>
internal static class CostMap
{
    private const double Micros = 1_000_000;
    private const double Hour = 3600;

    public static CostReport Report(
        DateTimeOffset from,
        DateTimeOffset to,
        ImmutableArray<string> by,
        IEnumerable<CostItem> items,
        bool isTruncated,
        ImmutableArray<MissingRegion>? missing)
    {
        ImmutableArray<CostItem> sorted =
        [
            .. items.OrderByDescending(i => i.Usd)
                .ThenByDescending(i => i.DeviceHours)
                .ThenByDescending(i => i.InputTokens + i.OutputTokens)
                .ThenBy(i => string.Join('\n', i.Key.Values), StringComparer.Ordinal),
        ];
        return new CostReport
        {
            From = from,
            To = to,
            By = by,
            Usd = sorted.Sum(i => i.Usd),
            UsdPerHour = sorted.Sum(i => i.UsdPerHour),
            Items = sorted,
            Truncated = isTruncated || missing is not null,
            Missing = missing,
        };
    }

    public static CostItem Of(SpentLine line, ImmutableArray<string> by)
    {
        var isMeasured = line.BusySeconds + line.IdleSeconds > 0;
        return new CostItem
        {
            Key = by.Zip(line.Key)
                .ToImmutableSortedDictionary(pair => pair.First, pair => pair.Second, StringComparer.Ordinal),
            Usd = Usd(line.UsdMicros),
            UsdPerHour = Usd(line.UsdMicrosPerHour),
            DeviceHours = Hours(line.DeviceSeconds),
            CpuHours = Hours(line.CoreSeconds),
            BusyHours = isMeasured ? Hours(line.BusySeconds) : null,
            IdleHours = isMeasured ? Hours(line.IdleSeconds) : null,
            MeasuredHours = isMeasured ? Hours(line.MeasuredSeconds) : null,
            MeasuredUsd = isMeasured ? Usd(line.MeasuredUsdMicros) : null,
            IdleUsd = isMeasured ? Usd(line.IdleUsdMicros) : null,
            Tasks = line.Tasks,
            Running = line.Running,
            Unpriced = line.Unpriced,
            Requests = (long?)line.Calls?.Requests,
            InputTokens = (long?)line.Calls?.InputTokens,
            OutputTokens = (long?)line.Calls?.OutputTokens,
            EstimatedRequests = (long?)line.Calls?.Estimated,
        };
    }

    /// <summary>The same group in several regions.</summary>
    public static CostItem Sum(IEnumerable<CostItem> same)
    {
        var all = same.ToList();
        long? OfCalls(Func<CostItem, long?> count) => all[0].Requests is null ? null : all.Sum(count);
        return all[0] with
        {
            Usd = all.Sum(i => i.Usd),
            UsdPerHour = all.Sum(i => i.UsdPerHour),
            DeviceHours = Math.Round(all.Sum(i => i.DeviceHours), 6),
            CpuHours = Math.Round(all.Sum(i => i.CpuHours), 6),
            BusyHours = all.Exists(i => i.BusyHours is not null) ? all.Sum(i => i.BusyHours) : null,
            IdleHours = all.Exists(i => i.IdleHours is not null) ? all.Sum(i => i.IdleHours) : null,
            MeasuredHours = all.Exists(i => i.MeasuredHours is not null) ? all.Sum(i => i.MeasuredHours) : null,
            MeasuredUsd = all.Exists(i => i.MeasuredUsd is not null) ? all.Sum(i => i.MeasuredUsd) : null,
            IdleUsd = all.Exists(i => i.IdleUsd is not null) ? all.Sum(i => i.IdleUsd) : null,
            Tasks = all.Sum(i => i.Tasks),
            Running = all.Sum(i => i.Running),
            Unpriced = all.Sum(i => i.Unpriced),
            Requests = OfCalls(i => i.Requests),
            InputTokens = OfCalls(i => i.InputTokens),
            OutputTokens = OfCalls(i => i.OutputTokens),
            EstimatedRequests = OfCalls(i => i.EstimatedRequests),
        };
    }

    public static FeedbackRun Of(ForetoldRun run) => new()
    {
        Task = run.Task.ToString(),
        Name = run.Name,
        EndedAt = run.EndedAt,
        ExpectedSeconds = Math.Round(run.Expected.TotalSeconds, 3),
        ActualSeconds = Math.Round(run.Took.TotalSeconds, 3),
    };

    public static FeedbackStart Of(ForetoldWait wait) => new()
    {
        Task = wait.Task.ToString(),
        Name = wait.Name,
        StartedAt = wait.StartedAt,
        ExpectedSeconds = Math.Round(wait.Expected.TotalSeconds, 3),
        ActualSeconds = Math.Round(wait.Took.TotalSeconds, 3),
    };

    public static decimal Usd(double micros) => decimal.Round((decimal)(micros / Micros), 6);

    private static double Hours(double seconds) => Math.Round(seconds / Hour, 6);
}
