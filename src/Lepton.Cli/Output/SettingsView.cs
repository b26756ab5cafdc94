using System.Collections.Immutable;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Tables and sentences about the fleet's settings.</summary>
internal static class SettingsView
{
    public static string Words(SettingsVersionDetail? version, DateTimeOffset now) => version is null
        ? "The fleet has no settings yet, so each region has its own. To share them: lepton settings adopt"
        : $"Version {version.Number}, applied by {version.By} {Output.Words.Span(now - version.At)} ago.";

    public static Grid Regions(FleetSettings fleet)
    {
        var grid = new Grid("REGION", "STATE", "VERSION", "OWN SECTIONS", "WHY");
        foreach (var one in fleet.Regions)
        {
            var version = one.Version is { } number ? $"{number}" : "-";
            grid.Add(one.Region, one.State, version, Joined(one.OwnSections, ", "), Joined(one.Reasons, " "));
        }

        return grid;
    }

    public static Grid History(FleetSettings fleet, DateTimeOffset now)
    {
        var grid = new Grid("VERSION", "ID", "STATE", "APPLIED", "BY", "IN", "CHANGED");
        foreach (var one in fleet.History)
        {
            var changed = Joined(one.Sections, ", ") + (one.Note is null ? "" : $" ({one.Note})");
            var age = $"{Output.Words.Span(now - one.At)} ago";
            grid.Add($"{one.Number}", one.Id, one.State, age, one.By, one.Region, changed);
        }

        return grid;
    }

    /// <summary>A section also gets a row if it differs only in the fleet's file, and in no region.</summary>
    public static Grid Changes(FleetSettingsChange change)
    {
        var (grid, all) = (new Grid("SETTING", "FROM", "TO", "REGIONS"), change.ByValue());
        foreach (var same in all)
        {
            var regions = same.Count() == change.Regions.Length ? "all" : string.Join(", ", same);
            grid.Add(same.Key.Field, same.Key.From ?? "-", same.Key.To ?? "-", regions);
        }

        var changed = all.Select(same => same.Key.Field.Split('.', '[')[0]).ToHashSet();
        foreach (var section in change.Sections.Where(path => !changed.Contains(path.Split('.')[^1])))
        {
            grid.Add(section, "-", "-", "none; only the fleet's file differs");
        }

        return grid;
    }

    public static void WarnOfRegions(Printer print, ImmutableArray<RegionSettingsDetail> regions)
    {
        var said = from region in regions
                   from text in region.Reasons.Concat(region.Warnings)
                   group region.Region by text;
        foreach (var same in said) print.Warn($"{string.Join(", ", same)}: {same.Key}");
    }

    public static void WarnOfConflicts(Printer print, FleetSettings fleet)
    {
        foreach (var lost in fleet.History.Where(version => version.IsConflict)) print.Warn(Conflict(lost));
    }

    public static string Conflict(SettingsVersionDetail lost) =>
        $"the settings {lost.Id}, which {lost.By} applied in {lost.Region}, have lost against a concurrent version";

    private static string Joined(ImmutableArray<string> texts, string separator) =>
        texts.IsEmpty ? "-" : string.Join(separator, texts);
}
