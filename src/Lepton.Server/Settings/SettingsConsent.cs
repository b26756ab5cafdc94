using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>An omission is no order: a request must name each section that it removes, and a weaker sign-in.</summary>
internal static class SettingsConsent
{
    /// <summary>Says what the request would do without having named it; null: nothing.</summary>
    public static (string What, string Hint)? Lacking(
        FleetSettingsRequest request,
        SettingsDraft draft,
        SettingsVersion? head,
        IEnumerable<RegionSettingsDetail> regions)
    {
        var confirmed = request.Confirm ?? [];

        // A merge names each section that it replaces, and an adoption changes no region.
        List<string> removed = request.Merge || request.Adopt ? [] : [.. draft.Removed(head).Except(confirmed)];
        var weakening = confirmed.Contains(FleetSections.SignIn)
            ? null
            : regions.Select(region => region.Weakening).FirstOrDefault(how => how is not null);
        if (removed is [] && weakening is null) return null;

        string?[] harms =
        [
            removed is [] ? null : $"remove {string.Join(", ", removed)}",
            weakening is null ? null : $"weaken signIn: {weakening}",
        ];
        var options = removed.Union(weakening is null ? [] : [FleetSections.SignIn]).Select(one => $"--confirm {one}");
        return (
            $"These settings would {string.Join(", and ", harms.OfType<string>())}.",
            $"If you mean that, add {string.Join(' ', options)}. `lepton settings show` prints the file in force.");
    }
}
