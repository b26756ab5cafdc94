using Lepton.Cli.Output;
using Lepton.Cli.Waiting;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Running;

/// <summary>
/// A submitted program as if it ran here: what it prints comes to stdout, and its exit code is that of this process.
/// </summary>
internal sealed class ProgramRun(SubmitAccepted job) : IFollowedRun
{
    /// <summary>Exit code where it is not the program that failed.</summary>
    public const int OwnFailure = 125;

    /// <summary>A task that waits for longer says why.</summary>
    private static readonly Backoff s_backoff = new(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(15));

    private LogRead _next = new();
    private OwnNotes? _notes;
    private string _state = "Pending";
    private bool _hasGap;

    public SubmitAccepted Job => job;

    private bool IsOne => job.Tasks == 1;

    private string Task => $"{job.Job}/0";

    public bool IsToEnd { get; set; }

    public string ComeBack => IsOne ? $"lepton logs -f {job.Job}" : $"lepton wait {job.Job}";

    public async Task<int> ToItsEnd(CommandContext context)
    {
        var code = await (IsOne ? One(context) : Several(context));
        if (_hasGap && code == ExitCodes.Done)
        {
            new ErrorPrinter(context.Terminal, verbose: false).Print(
                $"{job.Job} has succeeded, but a part of what it printed is missing from this output.",
                "Write large results to LEPTON_OUTPUT_DIR, and fetch them with `lepton download`.");
            code = OwnFailure;
        }

        if (!context.Print.IsQuiet) await WorkingFileWords.TellAfterRun(context, job.Job);
        return code;
    }

    private async Task<int> One(CommandContext context)
    {
        using (var begun = CancellationTokenSource.CreateLinkedTokenSource(context.Cancel))
        {
            var waiting = WhyItWaits(context, Task, begun.Token);
            try
            {
                await Print(context, begun);
            }
            finally
            {
                await begun.CancelAsync();
                await waiting;
            }
        }

        // Most programs succeed, and then there is nothing more to ask.
        if (TaskStates.HasSucceeded(_state)) return ExitCodes.Done;
        var task = await Polling.Until(
            c => context.Lepton.GetTaskAsync(Task, c), t => TaskStates.IsOver(t.State), context.Time, context.Cancel);
        return ExitOf(context, task);
    }

    private async Task Print(CommandContext context, CancellationTokenSource begun)
    {
        var notes = _notes ??= new(context.Print);
        await foreach (var page in context.Lepton.Follow(Task, _next, context.Time, context.Cancel))
        {
            _state = page.TaskState;
            context.TimeoutExit = _state == "Pending" ? ExitCodes.Refused : ExitCodes.TimedOut;
            if (page.Attempt == 0) continue;
            await begun.CancelAsync();
            if (_next.Attempt is { } before && before != page.Attempt)
            {
                await Write(context, notes.End());
                if (!notes.BeginAttempt()) context.Print.Note($"{Task} restarts: attempt {page.Attempt}");
            }

            await Write(context, notes.Take(page));
            _next = new LogRead(page.Attempt, page.Next);
        }

        await Write(context, notes.End());
        _hasGap = notes.HasGap;
    }

    private static async Task Write(CommandContext context, ReadOnlyMemory<byte> bytes)
    {
        if (!bytes.IsEmpty) await context.Terminal.Raw(bytes, context.Cancel);
    }

    public static async Task WhyItWaits(CommandContext context, string id, CancellationToken begun)
    {
        string? said = null;
        try
        {
            for (var pauses = 0; ; pauses++)
            {
                var pause = s_backoff.Pause(pauses);
                // That it begins is no error: to throw one costs a cold program as much as a request.
                await System.Threading.Tasks.Task.Delay(pause, context.Time, begun).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (begun.IsCancellationRequested) return;
                var task = await context.Lepton.GetTaskAsync(id, begun);
                if (task.State != "Pending" || task.Reason is null) continue;
                var why = $"waits: {task.Reason}{(task.Evidence is { } evidence ? $", {evidence}" : "")}";
                if (why == said) continue;
                context.Print.Note(said is null ? $"{why}\n  More: lepton explain {id}" : why);
                said = why;
            }
        }
        catch (Exception over) when (over is OperationCanceledException or LeptonException)
        {
            // It has begun, or the follower says what is wrong.
        }
    }

    private async Task<int> Several(CommandContext context)
    {
        using var logs = new JobLogs(context, job.Job) { NotesApart = true };
        await logs.Follow();
        _hasGap = logs.HasGap;
        if (TaskStates.HasSucceeded(await JobWait.End(context, job.Job))) return ExitCodes.Done;
        return (await FirstFailed(context, job.Job))?.ExitCode is { } code and not 0 ? code : OwnFailure;
    }

    public static async Task<TaskSummary?> FirstFailed(CommandContext context, string id)
    {
        var filter = new TaskFilter { Job = id, States = ["Failed"], Limit = ListLimits.Longest };
        var failed = await context.Lepton.ListTasksAsync(filter, context.Cancel);
        return failed.Items.OrderBy(t => t.Id.Length).ThenBy(t => t.Id, StringComparer.Ordinal).FirstOrDefault();
    }

    /// <summary>The last line has just been printed.</summary>
    private static string? WithoutEcho(TaskDetail task) =>
        task.Attempts is [.., { LogQuote: { Length: > 0 } quote }]
            ? task.Message?.Replace(quote, "", StringComparison.Ordinal)
            : task.Message;

    /// <summary>A code other than 0 is the program's. What failed without one is told in words.</summary>
    private int ExitOf(CommandContext context, TaskDetail task)
    {
        if (TaskStates.HasSucceeded(task.State)) return ExitCodes.Done;
        var where = task.Node is { } node ? $" on {node}" : "";
        if (task is { State: "Failed", ExitCode: { } code and not 0 })
        {
            context.Print.Note($"{task.Id}{where}: {WithoutEcho(task) ?? $"exit code {code}"}");
            return code;
        }

        var end = $"{task.Id} {task.State}{where}{(task.Message is { } message ? $": {message}" : "")}";
        if (IsToEnd) context.Print.Note(end);
        else new ErrorPrinter(context.Terminal, verbose: false).Print(end, null);
        return OwnFailure;
    }
}
