using System.Globalization;
using Lepton.Cli.Output;
using Lepton.Cli.Running;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Sessions;

/// <summary>Keeps a local port joined with the JupyterLab of a task, over all attempts of the task.</summary>
internal sealed class Notebook(CommandContext context, ForwardedPort local)
{
    public const string Label = "notebook";

    /// <summary>The launcher keeps the new and changed files in this output.</summary>
    public const string Archive = "notebooks.zip";

    /// <summary>The token is made on the node, because viewers can read a task's spec and log.</summary>
    private const string ReadAddress =
        """until [ -s "$LEPTON_OUTPUT_DIR/.notebook" ]; do sleep 0.2; done; cat "$LEPTON_OUTPUT_DIR/.notebook" """;

    private const string Missing = "JupyterLab is not installed where this task runs. Add jupyterlab to "
        + "requirements.txt or environment.yml and use --setup, or use an --image that has it.";

    public static string Script => $$"""
        command -v jupyter-lab >/dev/null || { echo '{{Missing}}' >&2; exit 127; }
        {{Launchers.Python("notebook.py")}}
        """;

    /// <summary>Returns the exit code when the task is over. Ctrl-C leaves the task running.</summary>
    public async Task<int> Attend(string id)
    {
        var task = await context.Lepton.GetTaskAsync(id, context.Cancel);
        if (!task.Labels.ContainsKey(Label))
        {
            throw new UsageException($"{task.Id} is not a notebook.", "Use `lepton port-forward` for other tasks.");
        }

        context.GoesOn = task.Job;
        try
        {
            while (!TaskStates.IsOver(task.State))
            {
                task = await AttendAttempt(await TaskSessions.Find(context, task.Id));
            }
        }
        catch (OperationCanceledException) when (context.Interrupted.IsCancellationRequested)
        {
            await LastQuestion.Ask(context, task.Job, $"lepton notebook {task.Job}");
            return ExitCodes.Interrupted;
        }

        return Report(task);
    }

    private async Task<TaskDetail> AttendAttempt(TaskSessions sessions)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(context.Cancel);
        try
        {
            var end = sessions.End(over.Token);
            if (!TaskStates.IsOver(sessions.Task.State)) await await Task.WhenAny(end, Serve(sessions, over.Token));
            return await end;
        }
        finally
        {
            await over.CancelAsync();
        }
    }

    private async Task Serve(TaskSessions sessions, CancellationToken cancel)
    {
        context.Print.Note(
            $"waiting for JupyterLab on {sessions.Task.Node}\n  Its log: lepton logs {sessions.Task.Id}");
        var (port, token) = await Address(sessions, cancel);
        var serving = local.Serve(context, c => sessions.Connect(port, c), cancel);
        // The printer would break the address at the width of the terminal.
        await context.Terminal.Out.WriteLineAsync(
            $"http://{local.Address}/lab?token={Uri.EscapeDataString(token)}", CancellationToken.None);
        await context.Terminal.Out.FlushAsync(cancel);
        await serving;
    }

    private async Task<(int Port, string Token)> Address(TaskSessions sessions, CancellationToken cancel)
    {
        for (var refusals = 1; ; await Task.Delay(TimeSpan.FromSeconds(1), context.Time, cancel))
        {
            try
            {
                if ((await sessions.Ask(["sh", "-c", ReadAddress], cancel))?.Split(' ') is [var port, var token]
                    && ushort.TryParse(port, CultureInfo.InvariantCulture, out var number))
                {
                    return (number, token);
                }
            }
            catch (LeptonException refused) when (refused.Problem.Status is 409 or 503)
            {
                // A task that has just failed refuses too, and its end says more.
                if (++refusals == 5) context.Print.Warn($"{refused.Message} {refused.Problem.Hint}");
            }
        }
    }

    private int Report(TaskDetail task)
    {
        var isWell = TaskStates.HasSucceeded(task.State) || task.State == "Cancelled";
        if (isWell)
        {
            context.Print.Note($"{task.Id} has ended: {task.State}");
        }
        else
        {
            var why = task.ExitCode == 127 ? Missing : task.Message ?? task.State;
            new ErrorPrinter(context.Terminal, verbose: false).Print(why, $"See `lepton logs {task.Id}`.");
        }

        if (task.Artifacts.Any(output => output.Name == Archive))
        {
            context.Print.Note($"  Its notebooks: lepton download {task.Job}");
        }

        return isWell ? ExitCodes.Done : ExitCodes.TaskFailed;
    }
}
