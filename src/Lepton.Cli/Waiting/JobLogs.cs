using System.Globalization;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Waiting;

/// <summary>The logs of all tasks of a job: lines, each with the index of its task before it.</summary>
/// <remarks>On a terminal, a task of a job with several groups has its name there instead.</remarks>
/// <param name="tail">Only the last lines of each; null: all.</param>
internal sealed class JobLogs(CommandContext context, string job, int? tail = null) : IDisposable
{
    /// <summary>Tasks that are followed at one time; the next one begins when one of them ends.</summary>
    private const int AtATime = 256;

    /// <summary>Tasks whose first page is asked for before its turn: a region that is far away answers late.</summary>
    private const int ReadAhead = 16;

    private const int NamesExplained = 8;

    private readonly SemaphoreSlim _places = new(AtATime);
    private readonly LinesAndBars _out = new(context);
    private int _explained;
    private bool _isFullTold;

    /// <summary>Lepton's own notes go to stderr, and a file or pipe gets each line as it was printed.</summary>
    public bool NotesApart { get; init; }

    /// <summary>Bytes of a log are missing. Only <see cref="NotesApart"/> finds that out.</summary>
    public bool HasGap { get; private set; }

    /// <summary>Only the members of this role are shown; null: all tasks.</summary>
    public string? Role { get; init; }

    /// <summary>As they grow, until the job is over. A task is followed from its start on.</summary>
    public async Task Follow()
    {
        var followers = new List<Task>();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(context.Cancel);
        context.TimeoutExit = ExitCodes.Refused;
        try
        {
            var handle = new JobHandle(context.Lepton, job) { GivesUpAfter = Polling.Patience };
            await foreach (var task in handle.StartedTasksAsync(context.Time, stop.Token))
            {
                if (IsShown(task)) followers.Add(FollowOne(task, stop));
                context.TimeoutExit = ExitCodes.TimedOut;
            }
        }
        catch (OperationCanceledException) when (!context.Cancel.IsCancellationRequested)
        {
            // A follower has found stdout closed, and says so below.
        }

        await Task.WhenAll(followers);
    }

    /// <summary>What there is now, one task after the other.</summary>
    public async Task Print()
    {
        var ahead = new Queue<(string Prefix, Task<LogPage> Page)>();
        await foreach (var task in new JobHandle(context.Lepton, job).TasksAsync(context.Cancel))
        {
            if (task.Attempt > 0 && IsShown(task)) ahead.Enqueue((PrefixOf(task), FirstPage(task.Id)));
            if (ahead.Count == ReadAhead) await PrintFrom(ahead.Dequeue());
        }

        foreach (var first in ahead) await PrintFrom(first);
    }

    public void Dispose()
    {
        _places.Dispose();
        _out.Dispose();
    }

    private async Task<LogPage> FirstPage(string id)
    {
        await LogEnd.Arrives(context, id, new LogRead());
        return await context.Lepton.ReadLogAsync(id, await From(id), context.Cancel);
    }

    private async Task PrintFrom((string Prefix, Task<LogPage> Page) first)
    {
        var (lines, page) = (new PrefixedLines(first.Prefix, context.Time), await first.Page);
        while (true)
        {
            await _out.Write(lines.Take(page.Bytes.Span), 0, "");
            if (page.Bytes.Length == 0 || page.Next >= page.Length) break;
            page = await context.Lepton.ReadLogAsync(page.Task, new LogRead(page.Attempt, page.Next), context.Cancel);
        }

        await _out.Write(lines.End(), 0, "");
    }

    private async Task FollowOne(TaskSummary task, CancellationTokenSource stop)
    {
        var (id, prefix, cancel) = (task.Id, PrefixOf(task), stop.Token);
        if (_places.CurrentCount == 0 && !TaskStates.IsOver(task.State) && !_isFullTold)
        {
            _isFullTold = true;
            context.Print.Warn(
                $"{AtATime} tasks are followed at a time; the lines of the others come when these end. "
                + $"For one of them now: lepton logs -f {id}");
        }

        await _places.WaitAsync(cancel);
        try
        {
            var index = IndexOf(id);
            var lines = new PrefixedLines(prefix, context.Time)
            {
                BarsMove = _out.BarsMove,
                IsVerbatim = NotesApart && !_out.BarsMove,
            };
            var notes = NotesApart ? new OwnNotes(context.Print, prefix) : null;
            var attempt = 0;
            await foreach (var page in context.Lepton.Follow(id, await From(id), context.Time, cancel))
            {
                if (page.Attempt != attempt && notes is not null)
                {
                    await _out.Write(lines.Take(notes.End().Span), index, lines.Bar, prefix);
                    notes.BeginAttempt();
                }

                attempt = page.Attempt;
                await _out.Write(lines.Take((notes?.Take(page) ?? page.Bytes).Span), index, lines.Bar, prefix);
            }

            if (notes is not null) await _out.Write(lines.Take(notes.End().Span), index, lines.Bar, prefix);
            await _out.Write(lines.End(), index, "");
            if (notes is { HasGap: true }) HasGap = true;
        }
        catch (ReaderLeftException)
        {
            await stop.CancelAsync();
            throw;
        }
        finally
        {
            _places.Release();
        }
    }

    private async Task<LogRead> From(string id) => tail is { } lines
        ? await context.Lepton.LastLines(id, new LogRead(), lines, context.Cancel)
        : new LogRead();

    private bool IsShown(TaskSummary task) => Role is null || task.NameInJob?.Split('/')[0] == Role;

    private string PrefixOf(TaskSummary task)
    {
        if (task.NameInJob is not { } name) return $"{IndexOf(task.Id)}| ";
        if (context.Terminal.IsTerminal) return $"{name}| ";
        if (++_explained <= NamesExplained) context.Print.Note($"{IndexOf(task.Id)}| is {name}");
        if (_explained == NamesExplained + 1) context.Print.Note($"more names: lepton tasks --job {job}");
        return $"{IndexOf(task.Id)}| ";
    }

    private static int IndexOf(string id) =>
        int.Parse(id.AsSpan(id.LastIndexOf('/') + 1), CultureInfo.InvariantCulture);
}
