using System.Collections.Immutable;
using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton settings</c>: the one file of settings that all regions share.</summary>
internal static class SettingsCommand
{
    public static Command Create(Runner runner) => new("settings", "Show and change the settings of the whole fleet.")
    {
        Show(runner), Status(runner), History(runner), Diff(runner), Apply(runner), RollBack(runner), Adopt(runner),
    };

    private static Command Show(Runner runner)
    {
        var version = Version();
        version.Arity = ArgumentArity.ZeroOrOne;
        var region = new Option<string?>("--region")
        {
            Description = "Print what is in force in this region instead.", HelpName = "REGION",
        };
        var command = new Command("show", "Print the fleet's settings as a file.") { version, region };
        runner.Bind(command, async (parsed, context) =>
        {
            var print = context.Print;
            if (parsed.GetValue(region) is { } name)
            {
                if (parsed.GetValue(version) is not null)
                {
                    throw new UsageException("--region shows what is in force, not a version.", "Give one of them.");
                }

                var own = await context.Lepton.GetRegionSettingsAsync(name, context.Cancel);
                print.Data(own, LeptonJson.Default.RegionSettingsDetail, r => [r.Region], r => File(context, r.File));
                SettingsView.WarnOfRegions(print, [own]);
                return ExitCodes.Done;
            }

            var fleet = await context.Lepton.GetFleetSettingsAsync(parsed.GetValue(version), context.Cancel);
            print.Data(fleet, LeptonJson.Default.FleetSettings, Ids, all => File(context, all.File));
            print.Note(SettingsView.Words(fleet.Version, context.Now));
            SettingsView.WarnOfRegions(print, fleet.Regions);
            SettingsView.WarnOfConflicts(print, fleet);
            return fleet.Version is null ? ExitCodes.NotFound : ExitCodes.Done;
        });
        return command;

        static IEnumerable<string> Ids(FleetSettings fleet) => fleet.Version is { } one ? [one.Id] : [];
    }

    private static Command Status(Runner runner)
    {
        var command = new Command("status", "Show which regions have the settings; exit code 1 if one has not.");
        runner.Bind(command, async (_, context) =>
        {
            var (fleet, print) = (await context.Lepton.GetFleetSettingsAsync(null, context.Cancel), context.Print);
            print.Data(
                fleet,
                LeptonJson.Default.FleetSettings,
                all => all.Regions.Select(region => region.Region),
                all => print.Table(SettingsView.Regions(all)));
            print.Note(SettingsView.Words(fleet.Version, context.Now));
            SettingsView.WarnOfConflicts(print, fleet);
            return fleet.Regions.All(one => one.State == RegionSettingsDetail.Current)
                ? ExitCodes.Done
                : ExitCodes.Failure;
        });
        return command;
    }

    private static Command History(Runner runner)
    {
        var command = new Command("history", "List the versions of the fleet's settings.");
        runner.Bind(command, async (_, context) =>
        {
            var (fleet, print) = (await context.Lepton.GetFleetSettingsAsync(null, context.Cancel), context.Print);
            print.Data(fleet, LeptonJson.Default.FleetSettings, all => all.History.Select(one => one.Id), all =>
            {
                if (all.History.IsEmpty) print.Note(SettingsView.Words(null, context.Now));
                else print.Table(SettingsView.History(all, context.Now));
            });
            return ExitCodes.Done;
        });
        return command;
    }

    private static Command Diff(Runner runner)
    {
        var file = FileArgument();
        var command = new Command("diff", "Show what a file would change; exit code 1 if anything.") { file };
        runner.Bind(command, async (parsed, context) =>
        {
            var text = await ApplyRegionCommand.Read(context, parsed.GetRequiredValue(file));
            var change = await Send(context, new() { File = text }, isDryRun: true);
            var isKnown = change.Regions.All(one => one is { Version: not null } or { Reasons.IsEmpty: true });
            return change.Differs ? ExitCodes.Failure : isKnown ? ExitCodes.Done : ExitCodes.Unreachable;
        });
        return command;
    }

    private static Command Apply(Runner runner)
    {
        var (file, dryRun, confirm) = (FileArgument(), DryRun("Only show what would change."), Confirm());
        var command = new Command("apply", "Make a file the settings of all regions.") { file, dryRun, confirm };
        runner.Bind(command, async (parsed, context) =>
        {
            var text = await ApplyRegionCommand.Read(context, parsed.GetRequiredValue(file));
            await Send(context, new() { File = text, Confirm = Named(parsed, confirm) }, parsed.GetValue(dryRun));
            return ExitCodes.Done;
        });
        return command;
    }

    private static Command RollBack(Runner runner)
    {
        var (version, dryRun, confirm) = (Version(), DryRun("Only show what would change."), Confirm());
        var command = new Command("rollback", "Apply an earlier version again.") { version, dryRun, confirm };
        runner.Bind(command, async (parsed, context) =>
        {
            var request = new FleetSettingsRequest
            {
                RollBackTo = parsed.GetRequiredValue(version), Confirm = Named(parsed, confirm),
            };
            await Send(context, request, parsed.GetValue(dryRun));
            return ExitCodes.Done;
        });
        return command;
    }

    private static Command Adopt(Runner runner)
    {
        var dryRun = DryRun("Only print the file.");
        var command = new Command("adopt", "Make what the regions have now the fleet's settings, and print them.")
        {
            dryRun,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            await Send(context, new() { Adopt = true }, parsed.GetValue(dryRun));
            return ExitCodes.Done;
        });
        return command;
    }

    private static async Task<FleetSettingsChange> Send(
        CommandContext context, FleetSettingsRequest request, bool isDryRun)
    {
        var print = context.Print;
        var change = isDryRun
            ? await context.Lepton.DiffFleetSettingsAsync(request, context.Cancel)
            : await context.Lepton.ApplyFleetSettingsAsync(request, context.Cancel);
        print.Data(change, LeptonJson.Default.FleetSettingsChange, all => all.Sections, all =>
        {
            if (request.Adopt) File(context, all.File);
            else if (all.Differs) print.Table(SettingsView.Changes(all));
        });
        print.Note(!change.Differs ? "There is no difference."
            : isDryRun ? "Nothing was changed." : $"Version {change.Version} is in force.");
        foreach (var warning in change.Warnings) print.Warn(warning);
        SettingsView.WarnOfRegions(print, change.Regions);
        return change;
    }

    /// <summary>The server escapes control characters, and a file must not be wrapped as other lines are.</summary>
    private static void File(CommandContext context, string? yaml) => context.Terminal.Out.Write(yaml);

    private static Argument<string> FileArgument() =>
        new("file") { Description = "The fleet's file, YAML or JSON; - for stdin.", HelpName = "FILE" };

    private static Argument<string> Version() =>
        new("version") { Description = "A number or an id from `lepton settings history`.", HelpName = "VERSION" };

    private static Option<string[]> Confirm() => new("--confirm")
    {
        Description = "Allow the removal of this section, or a weaker signIn; may be given several times.",
        HelpName = "SECTION",
    };

    private static ImmutableArray<string>? Named(ParseResult parsed, Option<string[]> confirm) =>
        parsed.GetValue(confirm) is [_, ..] sections ? [.. sections] : null;

    private static Option<bool> DryRun(string description) => new("--dry-run") { Description = description };
}
