using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Costs;

/// <summary>Chooses between the ledger, which keeps days for years, and the attempts, which know every job.</summary>
internal static class CostSource
{
    public const string Ledger = "ledger", Attempts = "attempts";

    /// <param name="keys">What the report is grouped and filtered by.</param>
    /// <param name="regions">The views of the regions that answer.</param>
    /// <exception cref="LeptonException">No source knows all that is asked.</exception>
    public static string Of(CostFilter filter, IReadOnlyList<string> keys, IReadOnlyList<RegionView> regions)
    {
        if (keys.Any(SpentQuery.IsOfCalls)
            && keys.FirstOrDefault(key => key is "user" or "queue" or "copy") is { } ofWork)
        {
            throw Bad($"Calls have no {ofWork}.", "Use key, service, model, team, region, day or month.");
        }

        var ofLedger = keys.FirstOrDefault(key => key is "day" or "month" || SpentQuery.IsOfCalls(key));
        var byJob = keys.FirstOrDefault(key => !SpentQuery.LedgerKeys.Contains(key));
        var isPast = filter.Owner is null && regions.All(view => view.LedgerOnlyBefore is not null)
            && regions.Any(view => filter.From < view.LedgerOnlyBefore);
        var source = filter.Source ?? (ofLedger is not null || (byJob is null && isPast) ? Ledger : Attempts);
        return source switch
        {
            Ledger when byJob is not null => throw Bad(
                $"The ledger keeps no {(byJob == ListTerm.Anywhere ? "names" : byJob + "s")}.",
                $"Group and filter it by {string.Join(", ", SpentQuery.LedgerKeys)}."),
            Attempts when ofLedger is not null =>
                throw Bad($"Only the ledger is kept by {ofLedger}.", "Leave the source out."),
            Ledger or Attempts => source,
            _ => throw Bad($"source is '{source}'.", $"Use {Ledger} or {Attempts}."),
        };
    }

    public static BudgetDetail Of(RegionId region, BudgetState state) => new()
    {
        Team = state.Budget.Team.Value,
        Region = region.Value,
        MonthlyUsd = CostMap.Usd(state.Budget.UsdMicros),
        FleetMonthlyUsd = state.Budget.FleetUsdMicros is { } fleet ? CostMap.Usd(fleet) : null,
        SpentUsd = CostMap.Usd(state.SpentUsdMicros),
        OnExceed = state.Budget.OnExceed switch
        {
            BudgetAction.Warn => "warn",
            BudgetAction.Refuse => "refuse",
            _ => "hold",
        },
        RenewsAt = state.RenewsAt,
    };

    private static LeptonException Bad(string text, string hint) =>
        LeptonException.Of(ProblemCodes.BadParameter, text, hint);
}
