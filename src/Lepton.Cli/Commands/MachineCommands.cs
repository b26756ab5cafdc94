using System.CommandLine;
using Lepton.Cli.Fleets;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Linux;

namespace Lepton.Cli.Commands;

/// <summary>How machines come to belong to a region, and how that ends.</summary>
internal static class MachineCommands
{
    private const string SystemState = "/var/lib/lepton/node";

    public static Command InviteNode(Runner runner)
    {
        var region = new Option<string?>("--region") { Description = "The region that the machine joins. Default: that of the server.", HelpName = "NAME" };
        var name = new Option<string?>("--name")
        {
            Description =
                "Only for this node. It takes the place of one that had the name before: "
                + "so a machine that was reinstalled gets back in.",
            HelpName = "NAME",
        };
        var life = Life();
        var install = new Option<bool>("--install")
        {
            Description = "Print only the command for a machine without Lepton, which downloads it from the region.",
        };
        var command = new Command("invite", "Print the command that lets one machine join.")
        {
            region, name, life, install,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            var made = await context.Lepton.InviteAsync(
                new InvitationRequest("node", parsed.GetValue(region), parsed.GetValue(name), parsed.GetValue(life)),
                context.Cancel);
            var noRelease = $"{made.Region} has no release to download, so the machine needs Lepton installed.";
            if (parsed.GetValue(install))
            {
                Print(context, made, made.InstallCommand ?? throw LeptonException.Of(
                    ProblemCodes.Conflict,
                    noRelease,
                    "Run the region from a release archive or .deb, "
                    + "or copy the archive of its version into the folder 'releases' of its dataFolder."));
                return ExitCodes.Done;
            }

            Print(context, made, $"lepton node join '{made.Invitation}'");
            if (!context.Print.ForPeople) return ExitCodes.Done;
            context.Print.Note(made.InstallCommand is null ? noRelease : "On a machine without Lepton, run instead:");
            if (made.InstallCommand is { } line) context.Print.Note(line);
            return ExitCodes.Done;
        });
        return command;
    }

    public static Command InviteRegion(Runner runner)
    {
        var name = new Argument<string>("name") { Description = "The region, as the fleet names it.", HelpName = "NAME" };
        var witness = new Option<bool>("--witness") { Description = "It only votes for the coordinator (seatOnly in the fleet)." };
        var life = Life();
        var command = new Command("invite", "Print what lets one region join the organisation, for --join at its first start.") { name, witness, life };
        runner.Bind(command, (parsed, context) => Invite(
            context,
            new InvitationRequest(parsed.GetValue(witness) ? "witness" : "region", null, parsed.GetRequiredValue(name), parsed.GetValue(life)),
            $"lepton region start {parsed.GetRequiredValue(name)}.yaml --join"));
        return command;
    }

    public static Command Join(Runner runner, Action<string, IReadOnlyList<string>> become)
    {
        var invitation = new Argument<string>("invitation") { Description = "What `lepton node invite` has printed.", HelpName = "INVITATION" };
        var name = new Option<string?>("--name") { Description = "Name of the node. Default: the one it was invited by, else the host name.", HelpName = "NAME" };
        var state = new Option<string?>("--state") { Description = "Folder of the agent; kept between starts. Default: node in the data folder of `lepton up`; for root, /var/lib/lepton/node.", HelpName = "DIR" };
        var more = new Argument<string[]>("options") { Description = "Further options of the agent, after --.", HelpName = "OPTIONS", Arity = ArgumentArity.ZeroOrMore };
        var service = new Option<bool>("--install-service") { Description = "Run the agent as a service of systemd, from now on and whenever the machine starts." };
        var command = new Command("join", "Let this machine join a region and run its tasks, until Ctrl-C.") { invitation, more, name, state, service };
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("join writes the log of the agent");
            if (parsed.GetValue(service)) return await InstallService(context, parsed.GetRequiredValue(invitation), parsed.GetValue(name), parsed.GetValue(state), parsed.GetValue(more) ?? []);
            var folder = Path.GetFullPath(parsed.GetValue(state) ?? UsualState(context.Terminal.Environment));
            List<string> arguments = ["--join", parsed.GetRequiredValue(invitation), "--state", folder];
            if (parsed.GetValue(name) is { } given) arguments.AddRange(["--name", given]);
            arguments.AddRange(parsed.GetValue(more) ?? []);
            var program = LocalProgram.FindAgent(AppContext.BaseDirectory);
            await context.Terminal.Out.FlushAsync(context.Cancel);
            LocalProgram.Run(become, program, arguments);
            return ExitCodes.Done;
        });
        return command;
    }

    /// <summary>The users of teams cannot enter root's home, so a new node of root lies outside it.</summary>
    private static string UsualState(Func<string, string?> environment) =>
        Path.Combine(HomeFolder.Of(environment), "node") is var own
        && (own != "/root/.local/share/lepton/node" || Directory.Exists(own))
            ? own
            : SystemState;

    /// <summary>The service runs this very program: an update of it serves the next start.</summary>
    private static async Task<int> InstallService(CommandContext context, string invitation, string? name, string? state, string[] more)
    {
        if (!Uri.TryCreate(invitation, UriKind.Absolute, out var address) || !address.Fragment.StartsWith("#node.", StringComparison.Ordinal))
        {
            throw new UsageException(
                $"'{invitation}' is not an invitation for a node.",
                "Pass the whole text in quotes that `lepton node invite` has printed.");
        }

        var command = OwnProgram();
        command.AddRange(["node", "join", invitation, "--state", state is null ? SystemState : Path.GetFullPath(state)]);
        if (name is not null) command.AddRange(["--name", name]);
        command.Add("--");
        if (!more.Any(word => word.Split('=')[0] == "--on-stop")) command.AddRange(["--on-stop", "keep"]);
        var service = AgentService.OfThisMachine(context.Print.Note);
        await service.Install([.. command, .. more], context.Terminal.Environment, context.Cancel);
        return Started(context, service);
    }

    public static List<string> OwnProgram() => Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, Path.Combine(AppContext.BaseDirectory, "lepton.dll")]
        : [Environment.ProcessPath!];

    private static int Started(CommandContext context, AgentService service)
    {
        context.Print.Line($"{AgentService.Name} runs, and starts with the machine: {service.Unit}");
        context.Print.Note($"Its log: journalctl -u {AgentService.Name}");
        return ExitCodes.Done;
    }

    public static Command UpgradeService(Runner runner)
    {
        var command = new Command(
            "upgrade-service", "Restart the agent's service with this release and its unit. Tasks keep running.");
        runner.Bind(command, async (_, context) =>
        {
            context.RefuseOutput("upgrade-service writes lines for people");
            var service = AgentService.OfThisMachine(context.Print.Note);
            await service.Upgrade(OwnProgram(), context.Cancel);
            return Started(context, service);
        });
        return command;
    }

    public static Command UninstallService(Runner runner)
    {
        var command = new Command(
            "uninstall-service", "Stop and remove the agent's service on this machine. Drain the node first.");
        runner.Bind(command, async (_, context) =>
        {
            context.RefuseOutput("uninstall-service writes lines for people");
            if (!await AgentService.OfThisMachine(context.Print.Note).Uninstall())
            {
                context.Print.Line($"{AgentService.Name} is not installed");
                return ExitCodes.Done;
            }

            context.Print.Line($"{AgentService.Name} is stopped and removed");
            context.Print.Note("The state folder is kept. To revoke the node's certificate: lepton node remove NAME");
            return ExitCodes.Done;
        });
        return command;
    }

    public static Command Remove(Runner runner)
    {
        var name = new Argument<string>("name") { Description = "The node as region/name, or its name alone.", HelpName = "NAME" };
        var force = new Option<bool>("--force") { Description = "Discard the working files that exist only there." };
        var command = new Command(
            "remove",
            "Revoke the certificate of a node that has joined: "
            + "its agent is cut off, and its tasks continue elsewhere.") { name, force };
        runner.Bind(command, async (parsed, context) =>
        {
            var node = await context.NodeOf(parsed.GetRequiredValue(name));
            var removed = await (parsed.GetValue(force)
                ? context.Lepton.ForceRemoveNodeAsync(node, context.Cancel)
                : context.Lepton.RemoveNodeAsync(node, context.Cancel));
            context.Print.Data(removed, LeptonJson.Default.NodeRemoved, r => [r.Id], r => context.Print.Line($"{r.Id} removed"));
            return ExitCodes.Done;
        });
        return command;
    }

    public static Command RemoveRegion(Runner runner)
    {
        var name = new Argument<string>("name") { Description = "The region, as the fleet names it.", HelpName = "NAME" };
        var force = new Option<bool>("--force") { Description = "Discard the jobs and files that exist only there." };
        var command = new Command(
            "remove", "Revoke the certificates of a region: the others stop talking to it.") { name, force };
        runner.Bind(command, async (parsed, context) =>
        {
            var removed = await (parsed.GetValue(force)
                ? context.Lepton.ForceRemoveRegionAsync(parsed.GetRequiredValue(name), context.Cancel)
                : context.Lepton.RemoveRegionAsync(parsed.GetRequiredValue(name), context.Cancel));
            context.Print.Data(removed, LeptonJson.Default.RegionRemoved, r => [r.Region], r => context.Print.Line($"{r.Region} removed"));
            foreach (var warning in removed.Warnings ?? []) context.Print.Warn(warning);
            return ExitCodes.Done;
        });
        return command;
    }

    public static Option<TimeSpan?> Life() => new("--for")
    {
        Description = "How long it may be used, up to 7d. Default: 1h.",
        HelpName = "TIME",
        CustomParser = Durations.Parse,
    };

    /// <summary>One line for another machine; what is to be known of it goes to stderr.</summary>
    private static async Task<int> Invite(CommandContext context, InvitationRequest request, string how)
    {
        var made = await context.Lepton.InviteAsync(request, context.Cancel);
        // In quotes: some shells take the '#' for a pattern.
        Print(context, made, $"{how} '{made.Invitation}'");
        return ExitCodes.Done;
    }

    private static void Print(CommandContext context, InvitationDetail made, string line)
    {
        // The line is copied into a shell, so it is never wrapped.
        context.Print.Data(
            made,
            LeptonJson.Default.InvitationDetail,
            i => [i.Invitation],
            _ => context.Terminal.Out.WriteLine(Harmless.Text(line)));
        context.Print.Note(
            $"Valid for one machine, until {made.Until.ToLocalTime():HH:mm}. Whoever has the line can join by it.");
    }
}
