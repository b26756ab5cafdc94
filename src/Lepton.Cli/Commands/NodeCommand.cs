using System.CommandLine;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton node invite|join|remove|cordon|drain|resume|repair</c>: what a person wants of a machine.</summary>
internal static class NodeCommand
{
    public static Command Create(Runner runner, Action<string, IReadOnlyList<string>> become) => new("node", "Add, remove, cordon, drain, resume or repair a node.")
    {
        MachineCommands.InviteNode(runner),
        MachineCommands.Join(runner, become),
        MachineCommands.UpgradeService(runner),
        MachineCommands.UninstallService(runner),
        MachineCommands.Remove(runner),
        Of(runner, "cordon", NodeAction.Cordon, "Place nothing new on it; running tasks continue."),
        Of(
            runner, "drain", NodeAction.Drain,
            "Place nothing new on it; running tasks get their grace period and continue elsewhere. "
            + "No retry is counted."),
        Of(runner, "resume", NodeAction.Resume, "Let it take work again, and cancel a scheduled drain."),
        RepairCommand.Create(runner),
    };

    private static Command Of(Runner runner, string word, NodeAction action, string description)
    {
        var name = new Argument<string>("name")
        {
            Description = "The node as region/name, or its name alone.",
            HelpName = "NAME",
        };
        var reason = new Option<string?>("--reason")
        {
            Description = "Stored with the node and shown for the attempts that it ends.", HelpName = "TEXT",
        };
        var deadline = new Option<TimeSpan?>("--deadline")
        {
            Description = "Let tasks with `preemptible: false` finish within this time, for example 2h.",
            HelpName = "TIME",
            CustomParser = Durations.Parse,
        };
        var at = new Option<string?>("--at")
        {
            Description = "Begin at this time, such as 2027-03-01T08:00Z, or after this long, such as 36h. "
                + "Until then, place only tasks that end in time or keep checkpoints.",
            HelpName = "TIME",
        };
        var command = new Command(word, description) { name };
        if (action != NodeAction.Resume) command.Options.Add(reason);
        if (action == NodeAction.Drain) command.Options.Add(deadline);
        if (action == NodeAction.Drain) command.Options.Add(at);
        runner.Bind(command, async (parsed, context) =>
        {
            var start = action == NodeAction.Drain && parsed.GetValue(at) is { } text
                ? Durations.PointInTime(at.Name, text, context.Now)
                : (DateTimeOffset?)null;
            var node = await context.NodeOf(parsed.GetRequiredValue(name));
            var why = action == NodeAction.Resume ? null : parsed.GetValue(reason);
            var held = start is { } then
                ? await context.Lepton.ScheduleDrainAsync(node, then, parsed.GetValue(deadline), why, context.Cancel)
                : action == NodeAction.Drain && parsed.GetValue(deadline) is { } time
                ? await context.Lepton.DrainNodeAsync(node, time, why, context.Cancel)
                : await context.Lepton.HoldNodeAsync(node, action, why, context.Cancel);
            context.Print.Data(
                held,
                LeptonJson.Default.NodeHeld,
                h => [h.Id],
                h => context.Print.Line(Summary(h, start is not null)));
            if (held.DrainsAt is { } begins)
            {
                context.Print.Note(start is null
                    ? $"Its drain at {begins:u} is still scheduled."
                    : "Until then it takes only tasks that end in time or keep checkpoints.");
                context.Print.Note($"To cancel the drain: lepton node resume {held.Id}");
            }

            if (action == NodeAction.Drain && held.OnlyCopies is { } files)
            {
                context.Print.Warn($"{files} Keep the machine until this warning is gone.");
            }

            if (held.Deadline is { } until)
            {
                context.Print.Note($"Tasks that are not preemptible may run until {until.ToUniversalTime():u}.");
            }

            return ExitCodes.Done;
        });
        return command;
    }

    private static string Summary(NodeHeld node, bool isScheduled)
    {
        var what = isScheduled && node.DrainsAt is { } at ? $"drains at {at:u}"
            : node.Hold == "None" ? "resumed"
            : node.Hold.ToLowerInvariant();
        return $"{node.Id} {what}: {node.State}, {node.Attempts} attempt{(node.Attempts == 1 ? "" : "s")} on it";
    }
}
