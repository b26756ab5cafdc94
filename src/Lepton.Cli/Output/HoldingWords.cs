using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Says who holds buddy jobs, how far their copy is behind, and what lies in one region only.</summary>
internal static class HoldingWords
{
    /// <summary>"held by eu-west, with a copy in ap-south".</summary>
    public static string Place(HoldingDetail holding) => $"held by {holding.Holder}, " + holding.State switch
    {
        HoldingDetail.Unavailable => "which is not serving now",
        HoldingDetail.Alone => "in one region only",
        _ => $"with a copy in {holding.Buddy}",
    };

    /// <summary>"12 rows, 3 files, 40s"; null: nothing is behind, or nobody says.</summary>
    public static string? Behind(HoldingDetail holding)
    {
        if ((holding.Buddy ?? holding.Candidate) is null) return null;
        var parts = new List<string>();
        if (holding.RowsBehind is > 0 and var rows) parts.Add(Words.Count(rows, "row"));
        if (holding.FilesBehind is > 0 and var files) parts.Add(Words.Count(files, "file"));
        if (holding.LagSeconds is >= 1 and var lag) parts.Add(Words.Span(TimeSpan.FromSeconds(lag)));
        return parts.Count == 0 ? null : string.Join(", ", parts);
    }

    /// <summary>Prints a table of all homes, and why a holding is not well. A fleet without buddies has none.</summary>
    public static void Show(Printer print, IReadOnlyList<RegionDetail> regions, IReadOnlyList<HoldingDetail> holdings)
    {
        if (holdings.Count == 0) return;
        var grid = new Grid("JOBS OF", "PLAIN", "BUDDY JOBS", "HELD BY", "COPY IN", "BEHIND");
        foreach (var home in regions.Select(region => region.Region).Union(holdings.Select(holding => holding.Home)))
        {
            var plain = $"{regions.FirstOrDefault(region => region.Region == home)?.PlainJobs}";
            if (holdings.FirstOrDefault(holding => holding.Home == home) is not { } held)
            {
                grid.Add(home, plain, null, null, null, null);
                continue;
            }

            var copy = held.Buddy ?? (held.Candidate is { } next ? $"({next})" : null);
            grid.Add(home, plain, held.State, held.Holder, copy, Behind(held));
        }

        print.Line("");
        print.Table(grid);
        foreach (var held in holdings)
        {
            if (held.IsEvacuated) print.Note($"{held.Home} is evacuated, until `lepton region evacuate --undo`.");
            if (held.State == HoldingDetail.Copied) continue;
            print.Note($"The buddy jobs of {held.Home} are {Place(held)}. {held.Message}".TrimEnd());
        }
    }

    public static async Task<IReadOnlyList<HoldingDetail>> Holdings(this ILepton lepton, CancellationToken cancel) =>
        (await lepton.ListHoldingsAsync(cancel)).Items;
}
