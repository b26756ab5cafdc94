using System.Globalization;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Waiting;

/// <summary>The logs of all tasks of a job: lines, each with the index of its task before it.</summary>
/// <param name="tail">Only the last lines of each; null: all.</param>
internal sealed class JobLogs(CommandContext context, string job, int? tail = null) : IDisposable
{
    /// <summary>Tasks that are followed at one time; the next one begins when one of them ends.</summary>
    private const int AtATime = 32;

    /// <summary>Tasks whose first page is asked for before its turn: a region that is far away answers late.</summary>
    private const int ReadAhead = 16;

    private readonly SemaphoreSlim _places = new(AtATime);
    private readonly LinesAndBars _out = new(context);

    /// <summary>As they grow, until the job is over. A task is followed from its start on.</summary>
    public async Task Follow()
    {
        var followers = new List<Task>();
        context.TimeoutExit = ExitCodes.Refused;
        await foreach (var task in new JobHandle(context.Lepton, job).StartedTasksAsync(context.Time, context.Cancel))
        {
            followers.Add(FollowOne(task.Id));
            context.TimeoutExit = ExitCodes.TimedOut;
        }

        await Task.WhenAll(followers);
    }

    /// <summary>What there is now, one task after the other.</summary>
    public async Task Print()
    {
        var ahead = new Queue<Task<LogPage>>();
        await foreach (var task in new JobHandle(context.Lepton, job).TasksAsync(context.Cancel))
        {
            if (task.Attempt > 0) ahead.Enqueue(FirstPage(task.Id));
            if (ahead.Count == ReadAhead) await PrintFrom(await ahead.Dequeue());
        }

        foreach (var first in ahead) await PrintFrom(await first);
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

    private async Task PrintFrom(LogPage page)
    {
        var lines = new PrefixedLines(PrefixOf(page.Task), context.Time);
        while (true)
        {
            await _out.Write(lines.Take(page.Bytes.Span), 0, "");
            if (page.Bytes.Length == 0 || page.Next >= page.Length) break;
            page = await context.Lepton.ReadLogAsync(page.Task, new LogRead(page.Attempt, page.Next), context.Cancel);
        }

        await _out.Write(lines.End(), 0, "");
    }

    private async Task FollowOne(string id)
    {
        await _places.WaitAsync(context.Cancel);
        try
        {
            var index = IndexOf(id);
            var lines = new PrefixedLines(PrefixOf(id), context.Time) { BarsMove = _out.BarsMove };
            await foreach (var page in context.Lepton.Follow(id, await From(id), context.Time, context.Cancel))
            {
                await _out.Write(lines.Take(page.Bytes.Span), index, lines.Bar);
            }

            await _out.Write(lines.End(), index, "");
        }
        finally
        {
            _places.Release();
        }
    }

    private async Task<LogRead> From(string id) => tail is { } lines
        ? await context.Lepton.LastLines(id, new LogRead(), lines, context.Cancel)
        : new LogRead();

    private static string PrefixOf(string id) => $"{IndexOf(id)}| ";

    private static int IndexOf(string id) =>
        int.Parse(id.AsSpan(id.LastIndexOf('/') + 1), CultureInfo.InvariantCulture);
}
