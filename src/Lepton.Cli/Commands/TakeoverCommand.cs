using System.CommandLine;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton region takeover</c>: says what a forced takeover would lose, and forces it if asked.</summary>
internal static class TakeoverCommand
{
    public static Command Create(Runner runner)
    {
        var name = new Argument<string>("name") { Description = "The home of the jobs.", HelpName = "REGION" };
        var force = new Option<bool>("--force")
        {
            Description = "Remove the lost holder from the fleet, and take over without a majority.",
        };
        var to = new Option<string?>("--to")
        {
            Description = "The region that gets the jobs. Default: the one with the best copy.", HelpName = "REGION",
        };
        var command = new Command(
            "takeover", "Say whether the buddy jobs of a lost region are taken over, and what forcing that loses.")
        {
            name, force, to,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            var (region, forces, target) = (parsed.GetRequiredValue(name), parsed.GetValue(force), parsed.GetValue(to));
            if (forces) context.InDoubt = ("it may have been forced.", $"See `lepton region takeover {region}`.");
            var takeover = await context.Lepton.TakeOverRegionAsync(region, forces, target, context.Cancel);
            context.Print.Data(takeover, LeptonJson.Default.Takeover, t => [t.Holding.Holder], t => Show(context, t));
            foreach (var warning in takeover.Warnings) context.Print.Warn(warning);
            if (takeover is { IsForced: false, ComesByItself: false, To: { } best })
            {
                context.Print.Note($"Nothing was changed. To force it: lepton region takeover {region} --force"
                    + (target is null ? "" : $" --to {best}"));
            }

            return ExitCodes.Done;
        });
        return command;
    }

    private static void Show(CommandContext context, Takeover takeover)
    {
        context.Print.Line(takeover.Message);
        var removed = string.Join(" and ", takeover.Removed);
        if (takeover.IsForced)
        {
            if (removed.Length > 0) context.Print.Line($"Removed from the fleet: {removed}.");
        }
        else if (takeover.To is { } target)
        {
            var removal = removed.Length > 0 ? $"remove {removed} from the fleet, and " : "";
            context.Print.Line($"Forcing would {removal}give the jobs to {target}.");
        }

        foreach (var loss in takeover.Losses) context.Print.Line(loss);
    }
}
