using System.CommandLine;
using Lepton.Cli.Serving;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary>
/// <c>lepton services</c> and <c>lepton service</c>: shows and changes what <c>submit</c> has created.
/// </summary>
internal static class ServiceCommands
{
    private delegate Task<T> About<T>(ParseResult parsed, CommandContext context, string name, string? team);

    public static Command List(Runner runner)
    {
        var team = Team();
        var command = new Command("services", "List services.") { team };
        var users = new UserOptions();
        users.AddTo(command);
        runner.Bind(command, async (parsed, context) =>
        {
            var page = await context.Lepton.ListServicesAsync(parsed.GetValue(team), context.Cancel);
            page = await users.Filter(page, one => one.Owner, parsed, context);
            context.Print.Data(page, LeptonJson.Default.PageServiceDetail, p => p.Items.Select(s => s.Name), p =>
            {
                if (p.Items.Length > 0) context.Print.Table(ServiceView.List(p.Items));
            });
            context.Print.Rest(page, "services");
            return ExitCodes.Done;
        });
        return command;
    }

    public static Command Create(Runner runner)
    {
        var min = Arguments.Number("--min", "The least replicas in each region.", 0);
        var max = Arguments.Number("--max", "The most replicas in each region.", 1);
        var to = Arguments.Number("--to", "The revision; default: the last good one before the current.", 1);
        return new Command("service", "Show, scale, promote, roll back, stop or remove a service.")
        {
            Show(runner, "status", "Show a service: its addresses, regions, replicas and traffic.", (context, s) =>
                ServiceView.Status(context.Print, s, context.Now)),
            Show(runner, "history", "List the revisions of a service. -o yaml has their specs.", (context, s) =>
                context.Print.Table(ServiceView.History(s, context.Now))),
            Logs(runner),
            Change(runner, "scale", "Set how many replicas each region runs.", [min, max], (parsed, c, name, team) =>
                c.Lepton.ScaleServiceAsync(name, ScaleOf(parsed.GetValue(min), parsed.GetValue(max)), team, c.Cancel)),
            Change(runner, "restart", "Replace all replicas, as an update does.", [], (_, c, name, team) =>
                c.Lepton.RestartServiceAsync(name, team, c.Cancel)),
            Change(runner, "rollback", "Go back to an earlier revision.", [to], (parsed, c, name, team) =>
                c.Lepton.RollBackServiceAsync(name, parsed.GetValue(to), team, c.Cancel)),
            Change(runner, "promote", "Let the canary replace the stable revision.", [], (_, c, name, team) =>
                c.Lepton.PromoteServiceAsync(name, team, c.Cancel)),
            Change(runner, "stop", "End all replicas, and keep the service.", [], (_, c, name, team) =>
                c.Lepton.StopServiceAsync(name, team, c.Cancel)),
            Change(runner, "start", "Start a stopped service again.", [], (_, c, name, team) =>
                c.Lepton.StartServiceAsync(name, team, c.Cancel)),
            Change(runner, "remove", "Remove a service. Its replicas drain first.", [], (_, c, name, team) =>
                c.Lepton.RemoveServiceAsync(name, team, c.Cancel)),
        };
    }

    private static ServiceScale ScaleOf(int? min, int? max) => (min ?? max) is null
        ? throw new UsageException("scale needs --min, --max or both.", "For example: --min 2 --max 8.")
        : new ServiceScale { Min = min, Max = max };

    private static Command Show(Runner runner, string verb, string says, Action<CommandContext, ServiceDetail> draw) =>
        Verb(runner, verb, says, [], async (_, context, name, team) =>
        {
            var service = await context.Lepton.GetServiceAsync(name, team, context.Cancel);
            context.Print.Data(service, LeptonJson.Default.ServiceDetail, s => [s.Name], s => draw(context, s));
            return ExitCodes.Done;
        });

    private static Command Change(
        Runner runner, string verb, string says, Option[] options, About<ServiceDetail> change)
    {
        var wait =
            new Option<bool>("--wait") { Description = "Wait until it has taken effect; exit code 8 if it fails." };
        return Verb(runner, verb, says, [.. options, wait], async (parsed, context, name, team) =>
            await ServiceWait.Report(context, await change(parsed, context, name, team), parsed.GetValue(wait)));
    }

    private static Command Logs(Runner runner)
    {
        var follow = new Option<bool>("--follow", "-f") { Description = "Follow the logs, also of later replicas." };
        var tail = Arguments.Number("--tail", "Only the last lines, of each replica.", 0);
        const string says = "Write the logs of a service's replicas to stdout.";
        return Verb(runner, "logs", says, [follow, tail], async (parsed, context, name, team) =>
        {
            context.RefuseOutput("logs writes the logs as they are");
            var logs = new ServiceLogs(context, name, team, parsed.GetValue(tail));
            await (parsed.GetValue(follow) ? logs.Follow() : logs.Print());
            return ExitCodes.Done;
        });
    }

    private static Command Verb(Runner runner, string verb, string says, Option[] options, About<int> run)
    {
        var name = new Argument<string>("name") { Description = "The name of the service.", HelpName = "NAME" };
        var team = Team();
        var command = new Command(verb, says) { name, team };
        foreach (var option in options) command.Options.Add(option);
        runner.Bind(command, (parsed, context) =>
            run(parsed, context, parsed.GetRequiredValue(name), parsed.GetValue(team)));
        return command;
    }

    public static Option<string?> Team() =>
        new("--team") { Description = "Whose it is. Default: your own team.", HelpName = "TEAM" };
}
