using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton feedback</c>: run times and start times as they were foretold, and as they were.</summary>
internal static class FeedbackCommand
{
    private static readonly TimeSpan Usual = TimeSpan.FromDays(7);

    public static Command Create(Runner runner)
    {
        var since = new Option<TimeSpan?>("--since")
        {
            Description = "Only attempts newer than this, e.g. 1h or 30d; without it: a week.",
            HelpName = "TIME",
            CustomParser = Durations.ParseAge,
        };
        var (filter, owner) = (Arguments.Filter(), Arguments.Owner());
        var command = new Command(
            "feedback", "Show how accurate estimated durations, starts and speeds were.") { since, filter, owner };
        runner.Bind(command, async (parsed, context) =>
        {
            var from = context.Now - (parsed.GetValue(since) ?? Usual);
            var found = await context.Lepton.GetFeedbackAsync(
                from, parsed.GetValue(filter), parsed.GetValue(owner), context.Cancel);
            context.Print.Data(
                found, LeptonJson.Default.Feedback, f => f.Groups.Select(g => g.Name), f => FeedbackView.Show(context.Print, f));
            context.Print.Missing(found.Missing);
            return ExitCodes.Done;
        });
        return command;
    }
}
