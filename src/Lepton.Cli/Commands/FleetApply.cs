using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Specs;

namespace Lepton.Cli.Commands;

/// <summary>Applies some sections to all regions, after each has accepted them in a dry run.</summary>
/// <remarks>Each region gets the file itself, because older ones keep no settings of the fleet.</remarks>
internal static class FleetApply
{
    private static readonly string[] s_sections =
        ["queues", "budgets", "prices", "webhooks", "planning", "rebalancing"];

    public static async Task<int> Run(CommandContext context, string text, bool isDryRun, bool skipsUnreachable)
    {
        RequireSharedSections(text);
        var regions = (await context.Lepton.ListRegionsAsync(context.Cancel)).Items;
        var results = await Task.WhenAll(regions.Select(region => Send(context, region.Region, text, isDryRun: true)));
        var applies = !isDryRun
            && results.All(one => one.Error is null || (skipsUnreachable && one.Result == RegionApply.Unreachable));
        if (applies)
        {
            results = await Task.WhenAll(results.Select(async one =>
                one.Result == RegionApply.WouldChange ? await Send(context, one.Region, text, isDryRun: false) : one));
        }

        var print = context.Print;
        var isShared = applies && !results.Any(one => one.Result == RegionApply.Refused) && await Share(context, text);
        print.Data(results, CliJson.Default.RegionApplyArray, all => all.Select(r => r.Region), r => Show(print, r));
        var warnings = results.SelectMany(one => (one.Warnings ?? []).Append(one.Error), (one, said) => (one, said));
        foreach (var same in warnings.Where(pair => pair.said is not null).GroupBy(pair => pair.said, pair => pair.one))
        {
            print.Warn($"{Names(same)}: {same.Key}");
        }

        var failed = results.Where(one => one.Error is not null).ToList();
        print.Note((applies, failed.Count) switch
        {
            (true, 0) => "All regions have these settings.",
            (true, _) when isShared => $"Not confirmed by {Names(failed)}. A region catches up when it returns.",
            (true, _) => $"Not confirmed by {Names(failed)}. Run the command again: no region catches up by itself.",
            (false, > 0) when !isDryRun && failed.TrueForAll(one => one.Result == RegionApply.Unreachable) =>
                "Nothing was changed. To change the regions that answer, add --skip-unreachable.",
            _ => "Nothing was changed.",
        });
        return failed.Count == 0 ? ExitCodes.Done : failed.Min(one => one.ExitCode);
    }

    /// <summary>Makes the sections the fleet's, for regions that are away or join later.</summary>
    /// <returns>False if a region would miss some of them.</returns>
    private static async Task<bool> Share(CommandContext context, string text)
    {
        try
        {
            var request = new FleetSettingsRequest { File = text, Merge = true };
            var change = await context.Lepton.ApplyFleetSettingsAsync(request, context.Cancel);
            foreach (var warning in change.Warnings) context.Print.Warn(warning);
            return change.Warnings.IsEmpty;
        }
        catch (LeptonException refused)
        {
            context.Print.Warn($"Regions that return or join will not get these settings: {refused.Message}");
            return false;
        }
    }

    private static void RequireSharedSections(string text)
    {
        var file = SettingsFile.Parse(text, "file");
        var hint = $"--all-regions takes {string.Join(", ", s_sections)}. For more, use `lepton settings apply`.";
        if (!file.Errors.IsEmpty) throw new UsageException(file.Errors[0], hint);
        if (file.Root?.Names.ToList() is not [_, ..] names) throw new UsageException("The file is empty.", hint);
        if (names.Except(s_sections).ToList() is [_, ..] others)
        {
            throw new UsageException($"{string.Join(", ", others)} cannot be applied to all regions.", hint);
        }
    }

    /// <summary>Adds the region's name so that the line numbers in its errors stay those of the user's file.</summary>
    private static string For(string region, string text)
    {
        var (field, lines) = ($"\"region\": \"{region}\"", text.Split('\n').ToList());
        var first = lines.FindIndex(HasContent);
        var indent = lines[first].Length - lines[first].TrimStart().Length;
        if (lines[first][indent] == '{') lines[first] = lines[first].Insert(indent + 1, field + ", ");
        else lines.Insert(lines.FindLastIndex(HasContent) + 1, new string(' ', indent) + field);
        return string.Join('\n', lines);

        static bool HasContent(string line) =>
            line.Split('#')[0].Trim() is not ("" or "---" or "..." or ['%', ..] or ['/', '/', ..]);
    }

    private static async Task<RegionApply> Send(CommandContext context, string region, string text, bool isDryRun)
    {
        try
        {
            var change = await context.Lepton.ApplySettingsAsync(For(region, text), isDryRun, context.Cancel);
            var result = !isDryRun ? "applied" : change.Changes.IsEmpty ? "unchanged" : RegionApply.WouldChange;
            return new RegionApply(region, result, change.Changes) { Warnings = change.Warnings };
        }
        catch (LeptonException e)
        {
            var exit = ExitCodes.Of(e);
            var result = exit != ExitCodes.Unreachable ? RegionApply.Refused
                : isDryRun ? RegionApply.Unreachable : "unknown";
            var details = e.Problem.Errors?.Select(error => error.Message) ?? [];
            var message = string.Join(' ', details.Prepend(e.Message).Append(e.Problem.Hint).Distinct());
            return new RegionApply(region, result, []) { Error = message.TrimEnd(), ExitCode = exit };
        }
    }

    private static void Show(Printer print, RegionApply[] results)
    {
        var grid = new Grid("REGION", "RESULT", "SETTING", "FROM", "TO");
        foreach (var (region, result, changes) in results)
        {
            if (changes.IsEmpty) grid.Add(region, result, "-", "-", "-");
            foreach (var one in changes) grid.Add(region, result, one.Field, one.From ?? "-", one.To ?? "-");
        }

        print.Table(grid);
    }

    private static string Names(IEnumerable<RegionApply> results) => string.Join(", ", results.Select(r => r.Region));
}
