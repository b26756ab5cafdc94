using System.CommandLine;
using Lepton.Cli.Running;
using Lepton.Cli.Sessions;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton notebook</c>: starts JupyterLab as a task, or finds one, and forwards its port.</summary>
internal static class NotebookCommand
{
    private static readonly TimeSpan s_usualIdle = TimeSpan.FromHours(1);

    /// <summary>The launcher keeps the changed files of the working folder as a checkpoint.</summary>
    private static readonly string[] s_saving = ["checkpoint.every=30s", "preemption.graceSeconds=60"];

    public static Command Create(Runner runner)
    {
        var id = Arguments.Id("A notebook that runs already");
        id.Arity = ArgumentArity.ZeroOrOne;
        var port = Arguments.Number("--port", "Port on this machine. Default: a free one.", 1, ushort.MaxValue);
        var idle = new Option<TimeSpan?>("--idle")
        {
            Description = "End it when it was unused for so long. Default: 1h.",
            HelpName = "TIME",
            CustomParser = Durations.Parse,
        };
        var command = new Command("notebook", "Start JupyterLab on the fleet and print its address here.")
        {
            id, port, idle,
        };
        var options = new RunOptions();
        options.AddOfOneTaskTo(command);
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("notebook prints only its address");
            var running = parsed.GetValue(id);
            var ofNewTask = command.Options.FirstOrDefault(
                option => option != port && parsed.GetResult(option) is { Implicit: false });
            if (running is not null && ofNewTask is not null)
            {
                throw new UsageException(
                    $"{ofNewTask.Name} is for a new notebook, and {running} has been started.",
                    "Leave one of them out.");
            }

            using var local = new ForwardedPort(parsed.GetValue(port) ?? 0, "Leave --port out, or name another one.");
            var task = running is not null
                ? await context.IdOf(running)
                : await Submit(context, options.Read(parsed, [Notebook.Script]), parsed.GetValue(idle) ?? s_usualIdle);
            return await new Notebook(context, local).Attend(task);
        });
        return command;
    }

    private static async Task<string> Submit(CommandContext context, RunAsked asked, TimeSpan idle)
    {
        asked = asked with
        {
            Name = asked.Name ?? "notebook",
            Files = asked.Files ?? (asked.Setup is null ? null : "."),
            Labels = [.. asked.Labels, $"{Notebook.Label}=yes", "lepton.dev/interactive=yes"],
            Env = [.. asked.Env, FormattableString.Invariant($"NOTEBOOK_IDLE_SECONDS={idle.TotalSeconds}")],
            Outputs = [Notebook.Archive, .. asked.Outputs],
        };
        var (json, _) = await RunCommand.Spec(context, asked with { NoFiles = asked.Files is null }, s_saving);
        var job = (await RunCommand.Submit(context, json, null)).Job;
        context.Print.Note($"{job} accepted  {asked.Name}");
        return job;
    }
}
