using System.CommandLine;
using Lepton.Cli.Fleets;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton dashboard</c>: the pages of the server, in a browser where there is one.</summary>
internal static class DashboardCommand
{
    public static Command Create(Runner runner)
    {
        var print = new Option<bool>("--print") { Description = "Print the address only." };
        var command = new Command(
            "dashboard", "Open the dashboard in a browser; without one, print its address.") { print };
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("dashboard writes an address");
            _ = await context.Lepton.GetVersionAsync(context.Cancel);        // a browser would only say that nobody answers
            context.Print.Line(context.Failover.Current.ToString());
            if (!parsed.GetValue(print)) Browser.Open(context.Failover.Current, context.Terminal.Environment);
            return ExitCodes.Done;
        });
        return command;
    }
}
