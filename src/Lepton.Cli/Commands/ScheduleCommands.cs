using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton schedules</c> and <c>lepton schedule</c> show and change what <c>submit</c> created.</summary>
internal static class ScheduleCommands
{
    private delegate Task<ScheduleDetail> Call(string name, string? team, CancellationToken cancel);

    public static Command List(Runner runner)
    {
        var team = ServiceCommands.Team();
        var command = new Command("schedules", "List schedules with their next times.") { team };
        var users = new UserOptions();
        users.AddTo(command);
        runner.Bind(command, async (parsed, context) =>
        {
            var page = await context.Lepton.ListSchedulesAsync(parsed.GetValue(team), context.Cancel);
            page = await users.Filter(page, one => one.User, parsed, context);
            context.Print.Data(page, LeptonJson.Default.PageScheduleDetail, p => p.Items.Select(s => s.Name), p =>
            {
                if (p.Items.Length > 0) context.Print.Table(ScheduleView.List(p.Items));
                foreach (var late in p.Items.Where(one => one.Message is not null))
                {
                    context.Print.Paragraph($"{late.Name}: {late.Message}");
                }
            });
            context.Print.Rest(page, "schedules");
            return ExitCodes.Done;
        });
        return command;
    }

    public static Command Create(Runner runner) => new("schedule", "Show, pause, resume, run or remove a schedule.")
    {
        Verb(runner, "status", "Show the next times and latest runs of a schedule.", async (context, name, team) =>
            Show(context, await context.Lepton.GetScheduleAsync(name, team, context.Cancel), ScheduleView.Status)),
        Change(runner, "pause", "Submit no more jobs until it is resumed.", lepton => lepton.PauseScheduleAsync),
        Change(runner, "resume", "Continue with the next due time.", lepton => lepton.ResumeScheduleAsync),
        Verb(runner, "run", "Submit a job of the schedule now.", RunNow),
        Change(runner, "remove", "Remove a schedule. Its jobs continue.", lepton => lepton.RemoveScheduleAsync),
    };

    public static async Task<int> Apply(CommandContext context, string json)
    {
        var schedule = await Submitting.Judged(() => context.Lepton.ApplyScheduleAsync(json, context.Cancel));
        SpecFile.TellRemarks(context, schedule.Notes);
        return Show(context, schedule, ScheduleView.Summary);
    }

    private static async Task<int> RunNow(CommandContext context, string name, string? team)
    {
        var job = await context.Lepton.RunScheduleAsync(name, team, cancel: context.Cancel);
        context.Submitted(job.Job);
        SpecFile.TellRemarks(context, job.Notes);
        context.Print.Data(
            job, LeptonJson.Default.SubmitAccepted, a => [a.Job], a => context.Print.Line(SubmitCommand.Said(a)));
        return ExitCodes.Done;
    }

    private static int Show(
        CommandContext context, ScheduleDetail schedule, Action<Printer, ScheduleDetail, DateTimeOffset> draw)
    {
        context.Print.Data(
            schedule, LeptonJson.Default.ScheduleDetail, s => [s.Name], s => draw(context.Print, s, context.Now));
        return ExitCodes.Done;
    }

    private static Command Change(Runner runner, string verb, string says, Func<ILepton, Call> call) =>
        Verb(runner, verb, says, async (context, name, team) =>
            Show(context, await call(context.Lepton)(name, team, context.Cancel), ScheduleView.Summary));

    private static Command Verb(
        Runner runner, string verb, string says, Func<CommandContext, string, string?, Task<int>> run)
    {
        var name = new Argument<string>("name") { Description = "The name or id of the schedule.", HelpName = "NAME" };
        var team = ServiceCommands.Team();
        var command = new Command(verb, says) { name, team };
        runner.Bind(command, (parsed, context) => run(context, parsed.GetRequiredValue(name), parsed.GetValue(team)));
        return command;
    }
}
