using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server.Costs;

namespace Lepton.Server;

/// <summary>From the outlooks of a region to the answer of a dry run.</summary>
internal static class OutlookMap
{
    public static SubmitOutlook Of(JobSpec spec, Outlooks outlooks, string? refusedFor, DateTimeOffset now)
    {
        var groups = outlooks.Tasks.Select(t => Of(spec.Groups.First(g => g.Name == t.Group), t)).ToList();
        return new SubmitOutlook
        {
            Kind = spec.Kind,
            Name = spec.Name,
            Tasks = spec.TaskCount,
            Queue = spec.Queue,
            Owner = outlooks.Region.Value,
            Outcome = refusedFor is not null || groups.Exists(g => g.Outcome == SubmitOutlook.Never) ? SubmitOutlook.Never
                : groups.TrueForAll(g => g.Outcome == SubmitOutlook.Starts || !g.DependsOn.IsEmpty) ? SubmitOutlook.Starts
                : SubmitOutlook.Waits,
            RefusedFor = outlooks.RefusedFor ?? refusedFor,
            Groups = [.. groups],
            EvaluatedAt = now,
            Quote = QuoteMap.Of(spec.Quote),
        };
    }

    /// <summary>A note for each gang that would mix models in the first region that can run it.</summary>
    public static IEnumerable<string?> Notes(Outlooks outlooks) =>
        outlooks.Tasks.Select(tasks => tasks.Regions.FirstOrDefault(region => region.CanEver)?.MixNote).Distinct();

    private static TasksOutlook Of(TaskGroup group, TaskOutlook tasks) => new()
    {
        Name = group.Template.OfRank(tasks.Rank).Role() is { } role ? $"{tasks.Group}.{role.Name}" : tasks.Group,
        Tasks = tasks.Tasks,
        InputRegion = tasks.InputIn?.Value,
        DependsOn = group.DependsOn.OrEmpty(),
        Demand = WireMap.Of(group.Template.OfRank(tasks.Rank).Demand),
        Outcome = !tasks.CanEver ? SubmitOutlook.Never
            : group.DependsOn.IsDefaultOrEmpty ? Outcome(true, tasks.Reason) : SubmitOutlook.Waits,
        Reason = tasks.Reason.ToString(),
        Evidence = tasks.Evidence,
        Next = tasks.Next.OrEmpty(),
        Regions =
        [
            .. tasks.Regions.Select(
                region => Of(region, group.Template.IsElasticGang ? group.Template.GangLeast : tasks.Tasks)),
        ],
    };

    private static RegionCandidate Of(RegionOutlook region, int tasks) => new()
    {
        Outcome = Outcome(region.CanEver, region.Verdict.Reason),
        Opinion = WireMap.Of(region.Verdict),
        UsdPerHour = region.UsdMicrosPerHour is { } micros ? micros / 1_000_000m : null,
        Budget = region.Budget,
        ExpectedRunSeconds = region.Run?.TotalSeconds,
        EstimatedUsd = region is { UsdMicrosPerHour: { } price, Run: { } run } ? decimal.Round(price / 1_000_000m * (decimal)run.TotalHours, 6) : null,
        Start = ProgressMap.Of(region.Start),
        TasksAhead = region.Ahead,
        Models = region.Models.IsDefaultOrEmpty ? null : [.. region.Models.Select(model => Of(model, tasks))],
    };

    private static ModelEstimate Of(ModelOutlook model, int tasks) => new()
    {
        Model = model.Model,
        SpeedBasis = model.Basis,
        MeasuredRuns = model.Runs,
        ExpectedRunSeconds = model.Run?.TotalSeconds,
        UsdPerHour = model.UsdMicrosPerHour / 1_000_000m,
        TotalUsd = model is { UsdMicrosPerHour: { } price, Run: { } run }
            ? decimal.Round(price / 1_000_000m * (decimal)run.TotalHours * tasks, 6)
            : null,
    };

    private static string Outcome(bool canEver, PendingReason reason) =>
        !canEver ? SubmitOutlook.Never : reason == PendingReason.BehindInQueue ? SubmitOutlook.Starts : SubmitOutlook.Waits;
}
