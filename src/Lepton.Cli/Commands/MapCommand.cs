using System.CommandLine;
using Lepton.Cli.Maps;
using Lepton.Cli.Output;
using Lepton.Cli.Running;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton map -- COMMAND</c>: runs a program over many items, and prints the result of each.</summary>
internal static class MapCommand
{
    public const string Name = "map";

    private const string InputUnread = "stdin is not passed on. To take the items from it, use --lines -";

    public static Command Create(Runner runner)
    {
        var command = new Command(Name, "Run a program over many items; prints a JSON line for each.");
        var (map, worker) = (new MapOptions(), new RunOptions());
        var (unordered, set, detach, key) = (Unordered(), Arguments.Set(), RunCommand.Detach(), RunCommand.Key());
        var dryRun = new Option<bool>("--dry-run") { Description = "Submit nothing; show where it would run." };
        var outputsTo = new Option<string?>("--outputs-to")
        {
            Description = "Also publish the results below this prefix of a store.",
            HelpName = "PREFIX",
        };
        foreach (var option in map.All.Append(outputsTo).Append(unordered)) command.Options.Add(option);
        worker.AddOfWorkerTo(command);
        foreach (var option in (ReadOnlySpan<Option>)[set, detach, key, dryRun]) command.Options.Add(option);
        command.Subcommands.Add(Results(runner));
        runner.Bind(
            command,
            async (parsed, context) =>
            {
                var (isDry, leaves) = (parsed.GetValue(dryRun), parsed.GetValue(detach));
                if (isDry && (leaves || parsed.GetValue(key) is not null))
                {
                    throw new UsageException(
                        $"{(leaves ? detach.Name : key.Name)} cannot be used with --dry-run, which submits nothing.",
                        "Leave one of them out.");
                }

                if (!isDry && !leaves) context.RefuseOutput("map writes the results as JSON lines");
                var asked = await RunCommand.WithWholeIds(context, worker.Read(parsed));
                asked = await map.AddTo(asked, parsed, context);
                using var items = asked.Items;
                if (items is null && context.Terminal.HasInput(false)) context.Print.Warn(InputUnread);
                var sets = parsed.GetValue(set) ?? [];
                if (parsed.GetValue(outputsTo) is { } prefix)
                {
                    sets = [$"tasks.0.outputsTo='{prefix.Replace("'", "''", StringComparison.Ordinal)}'", .. sets];
                }

                var (json, _) = await RunCommand.Spec(context, asked, sets, isToSubmit: !isDry);
                if (isDry)
                {
                    return await SubmitCommand.DryRun(context, items?.LeftOutOf(json) ?? json, RunSpec.InOptions);
                }

                var accepted = await RunCommand.Submit(context, json, parsed.GetValue(key));
                var run = new MapRun(accepted, isOrdered: !parsed.GetValue(unordered));
                return leaves ? RunCommand.Leave(context, run) : await RunCommand.Follow(context, run);
            },
            ProgramRun.OwnFailure);
        return command;
    }

    private static Command Results(Runner runner)
    {
        var (id, unordered) = (Arguments.Id("Job"), Unordered());
        var step = new Option<string?>("--step") { Description = "Which of several maps.", HelpName = "NAME" };
        const string what = "Print the results of a map until its end; exit code 8 unless all items succeeded.";
        var command = new Command("results", what) { id, step, unordered };
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("map results writes JSON lines");
            var job = await RunCommand.WholeId(context, parsed.GetRequiredValue(id));
            var map = await new ResultLines(job, parsed.GetValue(step), !parsed.GetValue(unordered)).Print(context);
            if (map.HasSucceeded()) return ExitCodes.Done;
            var now = await context.Lepton.GetJobAsync(job, context.Cancel);
            new ErrorPrinter(context.Terminal, verbose: false).Print(MapWords.Progress(now), null);
            return ExitCodes.TaskFailed;
        });
        return command;
    }

    private static Option<bool> Unordered() =>
        new("--unordered") { Description = "Print results as they are finished, not in the order of the items." };
}
