using System.CommandLine;
using Lepton.Cli.Drills;
using Lepton.Cli.Fleets;
using Lepton.Cli.Output;
using Lepton.Linux;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton drill</c>: a fleet of its own loses a region, and what became of the work is checked.</summary>
internal static class DrillCommand
{
    private const int Slots = 4;
    private const int LiveTasks = 36;

    /// <summary>Free ports are looked for below those that the kernel gives to connections.</summary>
    private const int LowestPort = 20_000;
    private const int HighestPort = 29_999;

    private static int PortsNeeded => DrillSite.Names.Count * DrillSite.Ports;

    public static Command Create(Runner runner)
    {
        var usual = new Option<bool>("--default-times")
        {
            Description = "Use the leases that a region has by default. The drill then takes about two minutes.",
        };
        var port = Arguments.Number("--port", $"The first of {PortsNeeded} ports. Default: free ones.", 1024, 65_000);
        var command = new Command("drill", "Kill a region of a fleet on this machine, and check that no work is lost.")
        {
            usual, port,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            LinuxOnly.Require();
            context.RefuseOutput("drill writes lines for people");
            var sites = DrillSite.From(FirstPort(parsed.GetValue(port)));
            var errors = new ErrorPrinter(context.Terminal, verbose: false);
            try
            {
                return await Run(context, sites, parsed.GetValue(usual) ? null : DrillTimes.Short);
            }
            catch (OperationCanceledException) when (
                context.Cancel.IsCancellationRequested && !context.Interrupted.IsCancellationRequested)
            {
                errors.Print("--timeout has passed; the drill was stopped.", null);
                return ExitCodes.TimedOut;
            }
            catch (DrillFailedException e)
            {
                // Ctrl-C reaches the silos too, and one of them may be seen to end first.
                context.Interrupted.ThrowIfCancellationRequested();
                errors.Print(e.Message, null);
                return ExitCodes.Failure;
            }
        });
        return command;
    }

    private static async Task<int> Run(CommandContext context, IReadOnlyList<DrillSite> sites, DrillTimes? times)
    {
        var view = new DrillView(context.Print, context.Terminal.Out);
        view.Begin(times);
        await using var fleet = await DrillFleet.Start(AppContext.BaseDirectory, sites, times, Slots, context.Cancel);
        view.Step(null, $"{string.Join(", ", DrillSite.Names)} are up. Dashboard: {fleet.Survivor.Site.Http}");
        var report = await new RegionLoss(fleet, view.Step).Run(Slots * sites.Count, LiveTasks, context.Cancel);
        view.End(report);
        return report.HasPassed ? ExitCodes.Done : ExitCodes.Failure;
    }

    private static int FirstPort(int? asked)
    {
        if (asked is { } given)
        {
            return Taken(given) is { } taken
                ? throw new UsageException($"Port {taken} {Ports.InUse(taken)}.", "Leave --port out, or change it.")
                : given;
        }

        return Enumerable.Range(0, 100).Select(_ => (int?)Random.Shared.Next(LowestPort, HighestPort - PortsNeeded))
            .FirstOrDefault(first => Taken(first!.Value) is null)
            ?? throw new UsageException($"No {PortsNeeded} neighbouring ports are free.", "Name some with --port.");
    }

    private static int? Taken(int first) =>
        Enumerable.Range(first, PortsNeeded).Select(port => (int?)port).FirstOrDefault(p => !Ports.IsFree(p!.Value));
}
