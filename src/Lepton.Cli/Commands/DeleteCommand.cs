using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton delete JOB...</c>: deletes ended jobs or their working files, by id, age or filter.</summary>
internal static class DeleteCommand
{
    public static Command Create(Runner runner)
    {
        var ids = Arguments.Ids("Jobs", ArgumentArity.ZeroOrMore);
        var age = new Option<TimeSpan?>("--older-than")
        {
            Description = "Only jobs that ended at least so long ago, such as 30d.",
            HelpName = "AGE",
            CustomParser = Durations.ParseAge,
        };
        var working = new Option<bool>("--working-files") { Description = "Delete only their working files." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be deleted, and delete nothing." };
        var yes = new Option<bool>("--yes", "-y") { Description = "Delete all jobs that an age or filter chooses." };
        var (filters, users, words) = (new Filters(TaskStates.OfJobs, "jobs"), new UserOptions(), Arguments.Filter());
        var command = new Command("delete", "Delete ended jobs with their files and logs.") { ids, age };
        filters.AddTo(command);
        users.AddTo(command);
        foreach (var option in (ReadOnlySpan<Option>)[words, working, dryRun, yes]) command.Options.Add(option);
        runner.Bind(command, async (parsed, context) =>
        {
            var jobs = new List<string>();
            foreach (var id in parsed.GetValue(ids) ?? []) jobs.Add(await context.IdOf(id));
            var options = new DeleteOptions
            {
                Ids = [.. jobs],
                OlderThan = parsed.GetValue(age),
                WorkingFilesOnly = parsed.GetValue(working),
                DryRun = parsed.GetValue(dryRun),
                Filter = new JobFilter
                {
                    Name = filters.Name(parsed),
                    States = filters.States(parsed),
                    Labels = filters.Labels(parsed),
                    Queue = filters.Queue(parsed),
                    User = await users.Read(parsed, context),
                    Filter = parsed.GetValue(words),
                },
            };
            var chooses = options is not
            {
                OlderThan: null,
                Filter: { Name: null, Queue: null, User: null, Filter: null, States.IsEmpty: true, Labels.Count: 0 },
            };
            if (options.Ids.IsEmpty != chooses)
            {
                throw new UsageException(
                    chooses ? "Ids and filters both say which jobs." : "Which jobs?",
                    "Give their ids, or choose them by --older-than, --name, --label, --queue, --mine or --state.");
            }

            if (chooses && !options.DryRun && !parsed.GetValue(yes))
            {
                throw new UsageException(
                    "A deletion cannot be undone.", "Add --dry-run to see which jobs match, or --yes to delete them.");
            }

            var errors = new ErrorPrinter(context.Terminal, parsed.GetValue(runner.Globals.Verbose));
            return await Run(context, errors, options);
        });
        return command;
    }

    private static async Task<int> Run(CommandContext context, ErrorPrinter errors, DeleteOptions options)
    {
        var jobs = new List<DeletedJob>();
        try
        {
            await foreach (var job in context.Lepton.DeleteAllAsync(options, context.Cancel)) jobs.Add(job);
        }
        catch (LeptonException) when (jobs.Count > 0)
        {
            Tell(context, options, jobs);
            throw;
        }

        Tell(context, options, jobs);
        var exit = ExitCodes.Done;
        foreach (var problem in jobs.Select(job => job.Skipped).OfType<Problem>())
        {
            // That a filter also matches a kept job is no failure.
            if (options.Ids.IsEmpty && problem.Code == ProblemCodes.Conflict)
            {
                context.Print.Note($"skipped: {problem.Detail}");
                continue;
            }

            var error = new LeptonException(problem);
            errors.Print(error);
            if (exit == ExitCodes.Done) exit = ExitCodes.Of(error);
        }

        return exit;
    }

    private static void Tell(CommandContext context, DeleteOptions options, List<DeletedJob> jobs)
    {
        var report = new DeletionReport { Items = [.. jobs], Bytes = jobs.Sum(j => j.Bytes), DryRun = options.DryRun };
        var taken = jobs.FindAll(job => job is { Skipped: null, Earlier: null });
        context.Print.Data(report, LeptonJson.Default.DeletionReport, _ => taken.Select(job => job.Id), _ =>
        {
            var grid = new Grid("JOB", "NAME", "TEAM", "ENDED", "SIZE");
            foreach (var job in taken)
            {
                var ended = $"{Words.Span(context.Now - (job.EndedAt ?? context.Now))} ago";
                grid.Add(job.Id, job.Name, job.Team, ended, Words.Bytes(job.Bytes));
            }

            if (taken.Count > 0) context.Print.Table(grid);
            foreach (var job in jobs.Where(job => job.Earlier is not null && !options.Ids.IsEmpty))
            {
                context.Print.Line($"{job.Id}: already {job.Earlier}");
            }

            var what = (options.WorkingFilesOnly ? "the working files of " : "") + Words.Count(taken.Count, "job");
            context.Print.Line($"{(options.DryRun ? "would delete" : "deleted")} {what}, {Words.Bytes(report.Bytes)}");
        });
    }
}
