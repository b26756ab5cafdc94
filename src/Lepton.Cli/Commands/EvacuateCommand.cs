using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton region evacuate</c>: asks the server for each step of an evacuation, and waits between.</summary>
internal static class EvacuateCommand
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    public static Command Create(Runner runner)
    {
        var name = new Argument<string>("name") { Description = "The region to empty.", HelpName = "REGION" };
        var deadline = new Option<TimeSpan?>("--deadline")
        {
            Description = "Let tasks with `preemptible: false` finish within this time, for example 2h.",
            HelpName = "TIME",
            CustomParser = Durations.Parse,
        };
        var undo = new Option<bool>("--undo") { Description = "Resume its nodes, and bring its jobs home." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only say what would be done, or how far it is." };
        var command = new Command(
            "evacuate", "Drain the nodes of a region, then have its buddy hold its buddy jobs. It can be repeated.")
        {
            name, deadline, undo, dryRun,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            var region = parsed.GetRequiredValue(name);
            var (time, undoes) = (parsed.GetValue(deadline), parsed.GetValue(undo));
            if (undoes && time is not null) throw new UsageException("--undo drains nothing.", "Leave --deadline out.");
            Task<Evacuation> Step(bool onlyLooks) => undoes
                ? context.Lepton.ResumeRegionAsync(region, onlyLooks, context.Cancel)
                : context.Lepton.EvacuateRegionAsync(region, time, onlyLooks, context.Cancel);

            var state = await Step(parsed.GetValue(dryRun));
            foreach (var warning in state.Warnings) context.Print.Warn(warning);
            if (!parsed.GetValue(dryRun))
            {
                context.InDoubt = ("what was begun stays so.", "Repeat the command to continue.");
                state = await Follow(context, state, Step);
            }

            context.Print.Data(state, LeptonJson.Default.Evacuation, s => [s.Region], s => Show(context, s, undoes));
            return ExitCodes.Done;
        });
        return command;
    }

    /// <summary>Waiting is done by dry runs, so the audit log has only the steps.</summary>
    private static async Task<Evacuation> Follow(
        CommandContext context, Evacuation state, Func<bool, Task<Evacuation>> step)
    {
        var (warned, said, hasLooked) = (state.Warnings.ToHashSet(), "", false);
        for (var news = state.Message; !state.IsDone;)
        {
            if (context.Print.Status.IsLive) context.Print.Status.Show(news);
            else if (news != said) context.Print.Note(said = news);
            await Task.Delay(s_pause, context.Time, context.Cancel);
            try
            {
                hasLooked = !(hasLooked && state.HasNextStep);
                state = await step(hasLooked);
                news = state.Message;
            }
            catch (LeptonException e) when (ProblemCodes.IsTransient(e.Code))
            {
                news = e.Message;
            }
        }

        foreach (var warning in state.Warnings.Where(warned.Add)) context.Print.Warn(warning);
        return state;
    }

    private static void Show(CommandContext context, Evacuation state, bool undoes)
    {
        if (state.IsDone || state.Nodes.IsEmpty)
        {
            context.Print.Line(state.Message);
        }
        else
        {
            var nodes = Words.Count(state.Nodes.Length, "node");
            context.Print.Line(undoes
                ? $"Would resume {nodes}."
                : $"Would drain {nodes}, and move {Words.Count(state.Attempts, "attempt")}.");
        }

        if (state.Holding is { } holding)
        {
            context.Print.Line($"Its buddy jobs are {HoldingWords.Place(holding)}.");
            if (!state.IsDone && undoes && holding.Holder != holding.Home) context.Print.Line("They would come home.");
            if (!state.IsDone && !undoes && holding.Holder == holding.Home)
            {
                context.Print.Line(holding.Buddy is { } buddy
                    ? $"{buddy} would take them over once the nodes are empty."
                    : "They cannot move until they have a buddy.");
            }
        }

        if (state.PlainJobCount == 0) return;
        context.Print.Line($"{Words.Count(state.PlainJobCount, "live plain job")} cannot move. Such jobs continue in "
            + $"other regions where they may, but only while the silo of {state.Region} runs.");
        context.Print.Table(new JobGrid(context).Of(state.PlainJobs));
        if (state.PlainJobCount > state.PlainJobs.Length) context.Print.Note("all: lepton jobs --live");
    }
}
