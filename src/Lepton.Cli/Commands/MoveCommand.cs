using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton move ID REGION</c>: a running task, or all that run of a job, go on in another region.</summary>
internal static class MoveCommand
{
    public static Command Create(Runner runner)
    {
        var id = Arguments.Id("Job or task");
        var to = new Argument<string>("region") { Description = "The region to move it to.", HelpName = "REGION" };
        var restart = new Option<bool>("--restart")
        {
            Description = "Allow a restart from the beginning if it has no checkpoints.",
        };
        var reason = new Option<string?>("--reason") { Description = "Kept with the task.", HelpName = "TEXT" };
        var command = new Command("move", "Move running tasks to another region.") { id, to, restart, reason };
        runner.Bind(command, (parsed, context) =>
        {
            var region = parsed.GetRequiredValue(to);
            var options = new MoveOptions(region, parsed.GetValue(restart), parsed.GetValue(reason));
            var errors = new ErrorPrinter(context.Terminal, parsed.GetValue(runner.Globals.Verbose));
            return Run(context, errors, parsed.GetRequiredValue(id), options);
        });
        return command;
    }

    private static async Task<int> Run(CommandContext context, ErrorPrinter errors, string id, MoveOptions options)
    {
        var exit = ExitCodes.Done;
        var moved = new HashSet<string>(StringComparer.Ordinal);
        foreach (var task in await TasksOf(context, await context.IdOf(id)))
        {
            if (moved.Contains(task)) continue;         // with its gang
            try
            {
                var accepted = await context.Lepton.MoveTaskAsync(task, options, context.Cancel);
                var job = accepted.Id[..accepted.Id.LastIndexOf('/')];
                moved.UnionWith(accepted.Tasks.Select(index => $"{job}/{index}"));
                context.Print.Data(
                    accepted, LeptonJson.Default.MoveAccepted, a => [a.Id], a => context.Print.Line(Said(a)));
            }
            catch (LeptonException e)
            {
                errors.Print(e);
                if (exit == ExitCodes.Done) exit = ExitCodes.Of(e);
            }
        }

        return exit;
    }

    /// <summary>The task itself; of a job all that run.</summary>
    private static async Task<IReadOnlyList<string>> TasksOf(CommandContext context, string id)
    {
        if (id.Contains('/', StringComparison.Ordinal)) return [id];
        var tasks = new List<string>();
        var filter = new TaskFilter { Job = id, States = ["Running"], Limit = ListLimits.Longest };
        do
        {
            var page = await context.Lepton.ListTasksAsync(filter, context.Cancel);
            tasks.AddRange(page.Items.Select(task => task.Id));
            filter = filter with { Cursor = page.NextCursor };
        }
        while (filter.Cursor is not null);
        return tasks.Count > 0 ? tasks : throw LeptonException.Of(
            ProblemCodes.Conflict, $"Nothing of {id} runs.", "Only running tasks are moved; others start where there is capacity.");
    }

    private static string Said(MoveAccepted accepted)
    {
        var isGang = accepted.Tasks.Length > 1;
        var what = isGang ? $"{accepted.Id}: the {accepted.Tasks.Length} members of its gang move" : $"{accepted.Id} moves";
        return $"{what} from {accepted.From} to {accepted.To}; it has {accepted.GraceSeconds:0} s to save what it has done";
    }
}
