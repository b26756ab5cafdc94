using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Cli.Running;
using Lepton.Cli.Sessions;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton dev NAME</c>: starts or continues a workspace, and waits until ssh can enter it.</summary>
internal static class DevCommand
{
    public static Command Create(Runner runner)
    {
        var named = new Argument<string>("name") { Description = "Name of the workspace.", HelpName = "NAME" };
        var anew = new Option<bool>("--new") { Description = "Start without the files and options that it had." };
        var (idle, set) = (Launchers.Idle(), Arguments.Set());
        var command = new Command("dev", "Start or continue a workspace: a task for ssh whose files are kept.")
        {
            named, anew, idle, set,
        };
        var options = new RunOptions();
        options.AddOfOneTaskTo(command);
        command.Options.Remove(command.Options.Single(option => option.Name == "--name"));
        named.Validators.Add(result =>
        {
            if (result.Tokens is not [{ Value: var word }] || ShortNames.IsUsableName(word)) return;
            result.AddError(word.StartsWith('-')
                ? ParseErrors.Unknown(command, word)
                : $"'{word}' cannot name a workspace. Use lower-case letters, digits and '-', and not 'last'.");
        });
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("dev prints only how to connect");
            var (name, isNew) = (parsed.GetRequiredValue(named), parsed.GetValue(anew));
            var (limit, changes) = (parsed.GetValue(idle), parsed.GetValue(set) ?? []);
            var given = command.Options.Where(option => parsed.GetResult(option) is { Implicit: false }).ToList();
            var workspace = new Workspace(context, name);
            context.GoesOn = await workspace.Find(needsAllRegions: !isNew) switch
            {
                { EndedAt: null } when given is [var option, ..] => throw new UsageException(
                    $"{name} has not ended, so {option.Name} cannot apply.",
                    $"Connect with `lepton ssh {name}`, or end it with `lepton cancel {name}`."),
                { EndedAt: null } live => live.Id,
                { } ended when !isNew => given.Find(option => option != idle && option != set) is { } option
                    ? throw new UsageException(
                        $"{option.Name} is for a new workspace, and {name} exists.",
                        $"Continue it with `lepton dev {name}`, and change it with --set. Or add --new.")
                    : await workspace.Continue(ended.Id, limit, changes),
                _ => await workspace.Create(options.Read(parsed, [Workspace.Script]), limit, changes),
            };
            return await Attend(context, workspace, name, context.GoesOn);
        });
        return command;
    }

    private static async Task<int> Attend(CommandContext context, Workspace workspace, string name, string job)
    {
        try
        {
            var task = await workspace.Ready(job);
            if (TaskStates.IsOver(task.State))
            {
                new ErrorPrinter(context.Terminal, verbose: false).Print(
                    $"{name} has ended: {task.Message ?? task.State}", $"See `lepton logs {task.Id}`.");
                return ExitCodes.TaskFailed;
            }

            context.Print.Line($"{name} runs on {task.Node}");
            await context.Terminal.Out.FlushAsync(context.Cancel);
            context.Print.Note($"  A shell: lepton ssh {name}");
            context.Print.Note($"  For editors, once: lepton ssh-config {name} --write");
            return ExitCodes.Done;
        }
        catch (OperationCanceledException) when (context.Interrupted.IsCancellationRequested)
        {
            await LastQuestion.Ask(context, job, $"lepton dev {name}");
            return ExitCodes.Interrupted;
        }
    }
}
