using Lepton.Model;

namespace Lepton.Scheduling.Explaining;

/// <summary>Explains why a task does not start in a broken region.</summary>
internal static class BrokenRegionWords
{
    public static Verdict StoreFails(RegionId region, string why) => new(
        PendingReason.OnHold,
        $"region {region} takes no work, because it cannot write its store: {why.TrimEnd('.')}",
        $"ask an operator to repair the store of {region}");

    public static Verdict StartsFail(RegionId region, DateTimeOffset until) => new(
        PendingReason.OnHold,
        $"region {region} is in quarantine until {Wording.Time(until)}, because work keeps failing at its start there",
        $"wait for another region, or ask an operator to check the nodes of {region}");
}
