using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Cli.Sessions;
using Lepton.Cli.Waiting;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary>
/// <c>lepton cancel ID...</c>: jobs and tasks, by their ids or by filters; each is asked, also when one before it
/// failed.
/// </summary>
internal static class CancelCommand
{
    /// <summary>Asked at one time, where there are many.</summary>
    private const int AtATime = 8;

    private sealed record Asked(string[] Ids, JobFilter? Jobs, CancelOptions Options, bool Wait);

    public static Command Create(Runner runner)
    {
        var ids = Arguments.Ids("Jobs or tasks", ArgumentArity.ZeroOrMore);
        var filters = new Filters(TaskStates.All, "jobs");
        var reason = new Option<string?>("--reason") { Description = "Kept with the task.", HelpName = "TEXT" };
        var force = new Option<bool>("--force") { Description = "Kill at once: no grace for a checkpoint." };
        var wait = new Option<bool>("--wait") { Description = "Wait until everything has ended." };
        var command = new Command("cancel", "Ask jobs or tasks to end, by their ids or by filters.") { ids };
        filters.AddTo(command);
        var users = new UserOptions();
        users.AddTo(command);
        foreach (var option in (ReadOnlySpan<Option>)[reason, force, wait]) command.Options.Add(option);
        runner.Bind(command, async (parsed, context) =>
        {
            var asked = new Asked(
                parsed.GetValue(ids) ?? [],
                Chosen(parsed, filters, await users.Read(parsed, context)),
                new CancelOptions(parsed.GetValue(reason), parsed.GetValue(force)) { States = filters.States(parsed) },
                parsed.GetValue(wait));
            var errors = new ErrorPrinter(context.Terminal, parsed.GetValue(runner.Globals.Verbose));
            return await Run(context, errors, asked);
        });
        return command;
    }

    /// <summary>Null where no filter chooses jobs.</summary>
    private static JobFilter? Chosen(ParseResult parsed, Filters filters, string? user)
    {
        var filter = new JobFilter
        {
            Name = filters.Name(parsed),
            Queue = filters.Queue(parsed),
            User = user,
            Labels = filters.Labels(parsed),
            LiveOnly = true,
            Limit = ListLimits.Longest,
        };
        return filter is { Name: null, Queue: null, User: null, Labels.IsEmpty: true } ? null : filter;
    }

    private static async Task<int> Run(CommandContext context, ErrorPrinter errors, Asked asked)
    {
        if (asked.Ids.Length > 0 && asked.Jobs is not null)
        {
            throw new UsageException("Ids and filters both say which jobs.", "Leave one of them out.");
        }

        var exit = ExitCodes.Done;
        var cancelled = new List<string>();
        var ids = asked.Ids.Length > 0 ? asked.Ids : await Matching(context, asked);
        foreach (var some in ids.Chunk(AtATime))
        {
            foreach (var answer in some.Select(id => Cancel(context, id, asked.Options)).ToList())
            {
                try
                {
                    var accepted = await answer;
                    cancelled.Add(accepted.Id);
                    Tell(context, accepted);
                }
                catch (LeptonException e)
                {
                    errors.Print(e);
                    if (exit == ExitCodes.Done) exit = ExitCodes.Of(e);
                }
            }
        }

        foreach (var id in asked.Wait ? cancelled : []) await JobWait.End(context, id);
        if (cancelled is [var only]) await LeftOutFiles.Tell(context, only);
        return exit;
    }

    private static async Task<CancelAccepted> Cancel(CommandContext context, string typed, CancelOptions options)
    {
        var id = await context.IdOf(typed);
        return await (id.Contains('/', StringComparison.Ordinal)
            ? context.Lepton.CancelTaskAsync(id, options, context.Cancel)
            : context.Lepton.CancelJobAsync(id, options, context.Cancel));
    }

    private static void Tell(CommandContext context, CancelAccepted accepted) =>
        context.Print.Data(accepted, LeptonJson.Default.CancelAccepted, a => [a.Id], a =>
        {
            var tasks = a.Tasks is { } count ? $" {Words.Count(count, "task")}" : "";
            context.Print.Line($"{a.Id} cancelling{tasks}{(a.Force ? " (force)" : "")}");
        });

    /// <summary>All live jobs that the filters choose; all there are, where only states were given.</summary>
    private static async Task<string[]> Matching(CommandContext context, Asked asked)
    {
        if (asked.Jobs is null && asked.Options.States.IsEmpty)
        {
            throw new UsageException(
                "Which jobs?", "Give their ids, or choose them by --name, --label, --queue, --mine or --state.");
        }

        var filter = asked.Jobs ?? new JobFilter { LiveOnly = true, Limit = ListLimits.Longest };
        var ids = new List<string>();
        do
        {
            var page = await context.Lepton.ListJobsAsync(filter, context.Cancel);
            ids.AddRange(page.Items.Select(j => j.Id));
            if (filter.Cursor is null) context.Print.Missing(page.Missing);
            filter = filter with { Cursor = page.NextCursor };
        }
        while (filter.Cursor is not null);

        if (ids.Count == 0) context.Print.Note("no live job matches");
        return [.. ids];
    }
}
