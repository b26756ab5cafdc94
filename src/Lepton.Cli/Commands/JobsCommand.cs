using System.CommandLine;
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
            var list = await JobList.Read(
                context,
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
                });
            context.Print.Data(list.Page, LeptonJson.Default.PageJobSummary, p => p.Items.Select(j => j.Id), _ => { });
            if (context.Print.ForPeople) await list.Show(context);
            if (list is not { Page.Total: 0, Services.Count: > 0 }) context.Print.Rest(list.Page, "jobs");
            return ExitCodes.Done;
        });
        return command;
    }
}
