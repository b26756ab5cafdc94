using System.Text;
using Lepton.Cli.Output;
using Lepton.Cli.Running;
using Lepton.Cli.Waiting;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Maps;

/// <summary>A submitted map: its results come to stdout, and the reason for a failure to stderr.</summary>
internal sealed class MapRun(SubmitAccepted job, bool isOrdered) : IFollowedRun
{
    private const int LogLinesShown = 20;

    private readonly ResultLines _results = new(job.Job, step: null, isOrdered);

    public SubmitAccepted Job => job;

    public bool IsToEnd { get; set; }

    public string ComeBack => $"lepton map results {job.Job}{(isOrdered ? "" : " --unordered")}";

    public async Task<int> ToItsEnd(CommandContext context)
    {
        var map = await Print(context);
        if (map.HasSucceeded())
        {
            context.Print.Note(MapWords.Counts(map));
            if (map.SkippedRows > 0) context.Print.Note("  To make empty rows items, add --keep-empty-rows.");
            return ExitCodes.Done;
        }

        // Only a job that has ended has its message, and can be retried.
        var ended = await Polling.Until(
            cancel => context.Lepton.GetJobAsync(job.Job, cancel),
            now => TaskStates.IsJobOver(now.State),
            context.Time,
            context.Cancel);
        var worker = ended.State == "Failed" && !map.IsFinished() ? await ShowFailedWorker(context) : null;
        if (IsToEnd) context.Print.Note(MapWords.Progress(ended));
        else new ErrorPrinter(context.Terminal, verbose: false).Print(MapWords.Progress(ended), null);
        return worker?.ExitCode is { } code and not 0 ? code
            : ended.State == "Failed" && map.Failed > 0 ? ExitCodes.Failure
            : ProgramRun.OwnFailure;
    }

    private async Task<MapProgress> Print(CommandContext context)
    {
        using var begun = CancellationTokenSource.CreateLinkedTokenSource(context.Cancel);
        var waiting = ProgramRun.WhyItWaits(context, $"{job.Job}/0", begun.Token);
        _results.Begun = begun.Cancel;
        try
        {
            return await _results.Print(context);
        }
        finally
        {
            await begun.CancelAsync();
            await waiting;
        }
    }

    /// <summary>Prints the end of the log of the first worker that has failed, and returns that worker.</summary>
    private async Task<TaskSummary?> ShowFailedWorker(CommandContext context)
    {
        if (await ProgramRun.FirstFailed(context, job.Job) is not { } worker) return null;
        await LogEnd.Arrives(context, worker.Id, new LogRead());
        var tail = await context.Lepton.LastLines(worker.Id, new LogRead(), LogLinesShown, context.Cancel);
        var log = await context.Lepton.ReadLogAsync(worker.Id, tail, context.Cancel);
        if (log.Bytes.IsEmpty) return worker;
        var text = Encoding.UTF8.GetString(log.Bytes.Span).TrimEnd();
        await context.Terminal.Error.WriteLineAsync(Harmless.Text($"the log of worker {worker.Id} ends with:\n{text}"));
        return worker;
    }
}
