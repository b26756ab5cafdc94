using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>What a team's work may cost in a calendar month.</summary>
public sealed record BudgetEntry
{
    private const decimal Most = 1_000_000_000;

    public required string Team { get; init; }

    /// <summary>The budget in this region.</summary>
    public decimal? MonthlyUsd { get; init; }

    /// <summary>A budget for the whole fleet, in the place of <see cref="MonthlyUsd"/>.</summary>
    public decimal? FleetMonthlyUsd { get; init; }

    /// <summary>How <see cref="FleetMonthlyUsd"/> is shared out; left out = evenly, to all regions.</summary>
    public IReadOnlyList<QuotaShare>? Shares { get; init; }

    /// <summary>warn, hold (default) or refuse.</summary>
    public string OnExceed { get; init; } = "hold";

    /// <summary>The percent of the budget at which an event warns. Default 80; 1 to 100.</summary>
    public decimal WarnPercent { get; init; } = 80;

    internal static BudgetEntry Read(SettingsMap map)
    {
        map.Require("team", "nlp");
        if (!map.Names.Contains("fleetMonthlyUsd")) map.Require("monthlyUsd", "5000");
        else map.Refuse("monthlyUsd", "does not go with fleetMonthlyUsd.", "Leave it out: it is the region's share.");
        var entry = new BudgetEntry
        {
            Team = map.Text("team") ?? "",
            MonthlyUsd = map.Number("monthlyUsd"),
            FleetMonthlyUsd = map.Number("fleetMonthlyUsd"),
            Shares = map.Map("shares") is { } shares
                ? [.. shares.Names.ToList().Select(region => new QuotaShare(region, shares.Number(region) ?? 0))]
                : null,
            OnExceed = map.Text("onExceed") ?? "hold",
            WarnPercent = map.Number("warnPercent") ?? 80,
        };
        map.Done();
        return entry;
    }

    internal static void Check(IReadOnlyList<BudgetEntry> entries, RegionConfigurationValidator.Found errors)
    {
        var teams = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < entries.Count; i++)
        {
            var (entry, at) = (entries[i], $"budgets[{i}]");
            errors.Check(RegionConfigurationValidator.IsName(entry.Team), $"{at}.team", entry.Team, "a team's name");
            errors.Check(teams.Add(entry.Team), $"{at}.team", entry.Team, "one budget for each team");
            var (usd, field) = entry.FleetMonthlyUsd is { } fleet
                ? (fleet, "fleetMonthlyUsd")
                : (entry.MonthlyUsd, "monthlyUsd");
            errors.Check(usd is >= 0 and <= Most, $"{at}.{field}", usd, "0 to 1,000,000,000");
            var isAction = entry.OnExceed is "warn" or "hold" or "refuse";
            errors.Check(isAction, $"{at}.onExceed", entry.OnExceed, "warn, hold or refuse");
            errors.Check(entry.WarnPercent is >= 1 and <= 100, $"{at}.warnPercent", entry.WarnPercent, "1 to 100");
            if (entry.Shares is not { } shares) continue;
            errors.Check(entry.FleetMonthlyUsd is not null, $"{at}.shares", "given", "fleetMonthlyUsd as well");
            errors.Check(shares.Any(s => s.Weight > 0), $"{at}.shares", "given", "a region with a share above 0");
            foreach (var (region, weight) in shares)
            {
                errors.Check(RegionConfigurationValidator.IsName(region), $"{at}.shares", region, "a region's name");
                errors.Check(weight is >= 0 and <= Most, $"{at}.shares.{region}", weight, "0 to 1,000,000,000");
            }
        }
    }

    internal TeamBudget ToSettings(RegionId region, IReadOnlyList<RegionId> fleet)
    {
        var shares = Shares ?? [.. fleet.Select(member => new QuotaShare(member.Value, 1))];
        var all = (long?)(FleetMonthlyUsd * 1_000_000);
        var own = all is { } total ? QuotaShare.Of(total, shares, region.Value) : (MonthlyUsd ?? 0) * 1_000_000;
        var action = Enum.Parse<BudgetAction>(OnExceed, ignoreCase: true);
        return new(new TenantId(Team), (long)own, action, (double)WarnPercent / 100)
        {
            FleetUsdMicros = all,
            FollowsUse = all is not null && Shares is null && fleet.Count > 1,
        };
    }
}
