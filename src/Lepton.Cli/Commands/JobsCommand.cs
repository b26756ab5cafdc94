using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton jobs</c>: a page of jobs, filtered on the server.</summary>
internal static class JobsCommand
{
    public static Command Create(Runner runner)
    {
        var filters = new Filters(TaskStates.OfJobs, "jobs");
        var live = new Option<bool>("--live") { Description = "Only jobs that have not finished." };
        var (owner, limit, cursor) = (Arguments.Owner(), Arguments.Limit(), Arguments.Cursor());
        var (filter, sort) = (Arguments.Filter(), Arguments.Sort());
        var command = new Command("jobs", "List jobs, newest first.");
        filters.AddTo(command);
        var users = new UserOptions();
        users.AddTo(command);
        foreach (var option in (ReadOnlySpan<Option>)[live, filter, sort, owner, limit, cursor]) command.Options.Add(option);
        runner.Bind(command, async (parsed, context) =>
        {
            var page = await context.Lepton.ListJobsAsync(
                new JobFilter
                {
                    Name = filters.Name(parsed),
                    States = filters.States(parsed),
                    Labels = filters.Labels(parsed),
                    Queue = filters.Queue(parsed),
                    User = await users.Read(parsed, context),
                    LiveOnly = parsed.GetValue(live),
                    Owner = parsed.GetValue(owner),
                    Filter = parsed.GetValue(filter),
                    Sort = parsed.GetValue(sort),
                    Limit = parsed.GetValue(limit) ?? ListLimits.Default,
                    Cursor = parsed.GetValue(cursor),
                },
                context.Cancel);
            context.Print.Data(
                page,
                LeptonJson.Default.PageJobSummary,
                p => p.Items.Select(j => j.Id),
                p => context.Print.Table(Grids.Of(p.Items, context.Print.Wide, context.Now)));
            context.Print.Rest(page, "jobs");
            return ExitCodes.Done;
        });
        return command;
    }
}
