using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton keep JOB</c>: protects a job from retention.</summary>
internal static class KeepCommand
{
    public static Command Create(Runner runner)
    {
        var id = Arguments.Id("Job");
        var undo = new Option<bool>("--undo") { Description = "Let the job be deleted again." };
        var command = new Command("keep", "Protect a job from deletion and from retention rules.") { id, undo };
        runner.Bind(command, async (parsed, context) =>
        {
            var whose = await context.JobOf(parsed.GetRequiredValue(id));
            var job = await context.Lepton.KeepJobAsync(whose, !parsed.GetValue(undo), context.Cancel);
            var said = RetentionWords.Of(job, context.Now) ?? "not kept: it can be deleted";
            context.Print.Data(
                job, LeptonJson.Default.JobDetail, j => [j.Id], j => context.Print.Line($"{j.Id} {said}"));
            return ExitCodes.Done;
        });
        return command;
    }
}
