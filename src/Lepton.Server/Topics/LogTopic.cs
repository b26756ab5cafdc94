using System.Text;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Reads the logs of attempts.</summary>
internal sealed class LogTopic(
    TimeProvider time,
    FleetPicture fleet,
    ServedTasks served,
    AttemptStores attemptStores,
    Func<RegionEndpoint, ILogStore> logsOf)
{
    /// <summary>
    /// A log that its node has not closed is complete when the attempt has ended and no line has come for this long.
    /// Nodes hold the end of an attempt back for its log, and send late lines as soon as they can.
    /// </summary>
    private static readonly TimeSpan LateLines = TimeSpan.FromSeconds(5);

    /// <summary>The same for a log that is known to be longer. An agent that restarts is back by then.</summary>
    private static readonly TimeSpan s_missingBytes = TimeSpan.FromMinutes(5);

    public async Task<LogPage> ReadLogAsync(string id, LogRead read, CancellationToken cancel)
    {
        var (taskId, task) = await served.ToRead(id, "logs", t => $"lepton logs {t}", cancel);
        var number = read.Attempt ?? task.Attempt;
        if (number == 0) return Empty(task, 0, complete: false);
        var record = task.Attempts.FirstOrDefault(a => a.Number == number);
        if (record is null)
        {
            // The live state may know the newest attempt a moment before its row does.
            if (number == task.Attempt) return Empty(task, number, complete: false);
            throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"Task {taskId} has {task.Attempt} attempts; attempt {number} is not kept.",
                task.Attempts.IsEmpty
                    ? "It has not run yet."
                    : $"The attempts that are kept are {task.Attempts[0].Number} to {task.Attempts[^1].Number}.");
        }

        var age = time.GetUtcNow() - record.EndedAt;
        // The name is not looked up, because the region may have left the fleet.
        var region = new RegionId(record.Region);
        // A task that a retry took over ran as a task of the earlier job.
        var ran = new AttemptId(TaskId.TryParse(task.TakenFrom ?? "", out var earlier) ? earlier : taskId, number);
        try
        {
            var (page, isCopy) = await attemptStores.ReadWritten(
                logsOf,
                ran,
                region,
                (logs, extent, c) => ReadFrom(logs, extent, task, ran, read, age, record.LogBytes, c),
                cancel);
            return isCopy ? page with { CopyOf = region.Value, LastHeardAt = fleet.HeardAt(region) } : page;
        }
        catch (StoreUnavailableException e)
        {
            var heard = fleet.HeardAt(region) is { } at ? $" since {at:u}" : "";
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"The log of {taskId} attempt {number} is in region {region}, which is unavailable{heard}: "
                + $"{e.Message}",
                "Ask again when the region is back; nothing of the log is lost.",
                retryAfter: TimeSpan.FromSeconds(2),
                inner: e);
        }
    }

    /// <param name="known">The stored part of the log, or null if there is none.</param>
    /// <param name="age">The time since the attempt ended, or null if it runs.</param>
    /// <param name="length">The length of the whole log, if the end of the attempt has reported it.</param>
    private static async Task<LogPage> ReadFrom(
        ILogStore logs,
        LogExtent? known,
        TaskDetail task,
        AttemptId attempt,
        LogRead read,
        TimeSpan? age,
        long? length,
        CancellationToken cancel)
    {
        var extent = known ?? new LogExtent(0, 0, false);
        var patience = length is null ? LateLines : s_missingBytes;
        var complete = extent.Complete || extent.Length >= length || (age > patience && !(extent.Quiet < patience));

        // A log that is given up ends with a note, so that nobody takes a part for the whole.
        var note = complete && length - extent.Length is > 0 and { } missing ? NoteOn(missing) : [];
        var page = Empty(task, attempt.Number, complete) with
        {
            First = extent.First,
            Length = extent.Length + note.Length,
        };
        var offset = Math.Clamp(read.Offset, extent.First, page.Length);
        if (offset >= extent.Length)
        {
            var rest = note.AsMemory((int)(offset - extent.Length));
            return page with { Offset = offset, Bytes = rest[..Math.Min(rest.Length, read.Limit)] };
        }

        var chunk = await logs.Read(attempt, offset, read.Limit, cancel);
        var (first, total) = (chunk.Extent.First, Math.Max(page.Length, chunk.Extent.Length));
        return page with { Offset = chunk.Offset, Bytes = chunk.Bytes, First = first, Length = total };
    }

    private static byte[] NoteOn(long missing) => Encoding.ASCII.GetBytes(FormattableString.Invariant(
        $"\n[lepton: the last {missing} bytes {LogMarks.Gap} have not arrived from the node, or have expired]\n"));

    private static LogPage Empty(TaskDetail task, int attempt, bool complete) => new()
    {
        Task = task.Id,
        TaskState = task.State,
        Attempt = attempt,
        NewestAttempt = task.Attempt,
        Offset = 0,
        Bytes = ReadOnlyMemory<byte>.Empty,
        First = 0,
        Length = 0,
        Complete = complete,
    };
}
