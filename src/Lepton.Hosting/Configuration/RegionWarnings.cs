using System.Text.RegularExpressions;

namespace Lepton.Hosting;

/// <summary>
/// What a region's file says and its region does not do as people think, though it starts: refused would be a region that ran before an upgrade.
/// </summary>
public static partial class RegionWarnings
{
    /// <summary>Each a sentence that begins with the field. Empty: nothing.</summary>
    public static IReadOnlyList<string> Of(RegionConfiguration configuration)
    {
        var found = new List<string>();
        if (VariableIn(configuration.DataFolder) is { } variable)
            found.Add(
                $"dataFolder: '{configuration.DataFolder}' is a folder whose name holds {variable}: "
                + "only shells know what that is. Rename the folder, and write it out here.");
        if (configuration.Store.IsUnverified)
        {
            found.Add(
                "store.postgres: the certificate of the database on another machine is not checked. "
                + "Write `SSL Mode=VerifyFull`.");
        }

        found.AddRange(TeamList.Empty(configuration).Select(field =>
            $"{field}: an empty list admits nobody. Up to version 0.5.0 it admitted all teams: "
            + "for that, leave the field out."));
        var queues = configuration.Queues ?? [];
        for (var i = 0; i < queues.Count; i++)
        {
            for (var j = 0; j < queues[i].Quotas.Count; j++)
            {
                var (quota, counting) = (queues[i].Quotas[j], QuotaEntry.Counting([.. queues[i].Quotas.Where(q => string.Equals(q.Name, queues[i].Quotas[j].Name, StringComparison.OrdinalIgnoreCase))]));
                if (!ReferenceEquals(quota, counting))
                    found.Add(
                        $"queues[{i}].quotas[{j}].kind: '{quota.Kind}' says the same as '{counting.Kind}', and only "
                        + "the latter counts. Remove one of them.");
            }
        }

        var prices = configuration.Prices ?? [];
        for (var i = 0; i < prices.Count; i++)
        {
            var counting = prices.Where(p => p.SaysTheSameAs(prices[i])).OrderBy(p => p.IsInOtherWords).First();
            if (!ReferenceEquals(prices[i], counting))
                found.Add(
                    $"prices[{i}].item: '{prices[i].Item}' says the same as '{counting.Item}', and only the latter "
                    + "counts. Remove one of them.");
        }

        return found;
    }

    /// <summary>A variable as shells write it: <c>$HOME</c>, <c>${DATA}</c>.</summary>
    internal static string? VariableIn(string path) => VariableRegex().Match(path) is { Success: true } found ? found.Value : null;

    [GeneratedRegex(@"\$([A-Za-z_][A-Za-z0-9_]*|\{[^}/]*\})")]
    private static partial Regex VariableRegex();
}
