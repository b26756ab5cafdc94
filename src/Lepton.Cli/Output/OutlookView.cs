using System.Globalization;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>The answer of a dry run for people: what would become of each named task, and what each region could offer.</summary>
internal static class OutlookView
{
    public static void Show(Printer print, SubmitOutlook outlook)
    {
        print.Line($"{outlook.Name}: {Words.Count(outlook.Tasks, "task")}, would be owned by {outlook.Owner}, queue {outlook.Queue}; nothing was submitted");
        if (outlook.RefusedFor is { } refusal) print.Line($"REFUSED  {refusal}");
        if (outlook.Quote is { } quote)
        {
            print.Line($"QUOTE  {QuoteWords.Amounts(quote)}");
            print.Line($"       {QuoteWords.Conditions(quote)}");
        }

        foreach (var group in outlook.Groups)
        {
            var input = group.InputRegion is { } region ? $", input in {region}" : "";
            var after = group.DependsOn.IsDefaultOrEmpty ? "" : $", after {string.Join(", ", group.DependsOn)}";
            if (outlook.Groups.Length > 1 || input.Length + after.Length > 0) print.Line($"{group.Name}: {Words.Count(group.Tasks, "task")} of {Words.Asked(group.Demand)}{input}{after}");
            print.Line($"WOULD  {Would(group)}");
            var grid = new Grid("REGION", "NODES", "FIT", "START", "$/H", "EST. COST", "REASON", "REJECTED BECAUSE");
            foreach (var r in group.Regions)
            {
                grid.Add(
                    r.Opinion.Region,
                    $"{r.Opinion.Nodes}",
                    $"{r.Opinion.Fitting}",
                    Start(r, outlook.EvaluatedAt),
                    Usd(r.UsdPerHour),
                    Usd(r.EstimatedUsd),
                    r.Outcome == SubmitOutlook.Starts ? null : r.Opinion.Reason,
                    r.Outcome == SubmitOutlook.Starts && r.Opinion.TurnedDown.IsEmpty ? null : Because(r.Opinion));
            }

            print.Table(grid);
            ShowModels(print, group);
            if (group.Outcome == SubmitOutlook.Starts) continue;
            for (var i = 0; i < group.Next.Length; i++) print.Line($"{(i == 0 ? "NEXT" : "    ")}   {group.Next[i]}");
        }

        var budgets = outlook.Groups.SelectMany(group => group.Regions).Select(region => region.Budget);
        foreach (var budget in budgets.OfType<string>().Distinct()) print.Line($"BUDGET {budget}");
    }

    /// <summary>The counts of what was turned down, else the region's reason in words.</summary>
    public static string Because(RegionOpinion region)
    {
        var counts = string.Join(", ", region.TurnedDown.Select(t => $"{t.Nodes} {(t.Detail.Length > 0 ? t.Detail : t.Filter)}"));
        var age = region.PictureAgeSeconds >= 5 ? $" (as of {Words.Span(TimeSpan.FromSeconds(region.PictureAgeSeconds))} ago)" : "";
        return (counts.Length > 0 ? counts : region.Evidence) + age;
    }

    public static string Would(TasksOutlook group)
    {
        if (group.Outcome == SubmitOutlook.Never) return $"never start: {group.Reason}: {group.Evidence}";
        var where = string.Join(", ", group.Regions.Where(r => r.Outcome == SubmitOutlook.Starts).Select(r => r.Opinion.Region));
        if (!group.DependsOn.IsDefaultOrEmpty)
        {
            var afterwards = where.Length > 0 ? $"capacity now in {where}" : $"then {group.Reason}: {group.Evidence}";
            return $"wait for {string.Join(", ", group.DependsOn)}; {afterwards}";
        }

        return group.Outcome == SubmitOutlook.Starts ? $"start: free capacity now in {where}" : $"wait: {group.Reason}: {group.Evidence}";
    }

    /// <summary>Shows the time and cost on each model, unless the table of regions has said it all.</summary>
    private static void ShowModels(Printer print, TasksOutlook group)
    {
        var all = group.Regions.SelectMany(r => r.Models ?? [], (r, model) => (r.Opinion.Region, model)).ToList();
        var hasChoice = all.DistinctBy(row => row.model.Model).Count() > 1;
        if (!hasChoice && all.TrueForAll(row => row.model.ExpectedRunSeconds is null)) return;
        var grid = new Grid("MODEL", "REGION", "TIME", "$/H", "TOTAL $", "SPEED");
        foreach (var (region, model) in all)
        {
            var time = model.ExpectedRunSeconds is { } seconds ? Words.Span(TimeSpan.FromSeconds(seconds)) : null;
            var basis = model.MeasuredRuns > 0
                ? $"measured in {Words.Count(model.MeasuredRuns, "run")}"
                : model.SpeedBasis.ToLowerInvariant();
            grid.Add(model.Model, region, time, Usd(model.UsdPerHour), Usd(model.TotalUsd), basis);
        }

        print.Table(grid);
    }

    private static string? Start(RegionCandidate region, DateTimeOffset now) => region.Start switch
    {
        null => region.Outcome == SubmitOutlook.Starts ? "now" : null,
        { ExpectedEnd: not null } start when region.Outcome != SubmitOutlook.Starts =>
            $"{StartWords.Start(start, now)}, ends {StartWords.End(start, now)}",
        var start => StartWords.Start(start, now),
    };

    private static string? Usd(decimal? usd) => usd is not { } value ? null
        : value.ToString(value >= 100 ? "0" : value >= 1 ? "0.00" : "0.####", CultureInfo.InvariantCulture);
}
