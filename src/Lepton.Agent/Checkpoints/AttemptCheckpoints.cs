using System.Text.Json;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Checkpoints;

/// <summary>
/// Keeps the checkpoints of one attempt: whole sets while it runs, as often as its spec says, and the last one when it
/// was ended before its time. One set is on its way at a time; what is due meanwhile waits for the next look.
/// </summary>
internal sealed class AttemptCheckpoints(
    Assignment assignment,
    AttemptFolder folder,
    RegionId region,
    CheckpointSender sender,
    CheckpointWrites writes,
    TimeProvider clock,
    ILogger log)
{
    /// <summary>Sets in a row that are not kept before the log of the task says so.</summary>
    private const int FailuresToTell = 3;

    private static readonly TimeSpan s_startIsSeenWithin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_shortestLook = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_longestLook = TimeSpan.FromSeconds(2.5);

    /// <summary>
    /// A file that stays open for writing so long without a change is no set under way, but some log.
    /// </summary>
    private static readonly TimeSpan s_openAtLeast = TimeSpan.FromMinutes(10);

    private readonly QuietTime _quiet = new(LookEvery(assignment) * 2);
    private IReadOnlyList<CheckpointPart>? _known;
    private IReadOnlyList<CheckpointPart>? _whole;
    private KeptCheckpoint? _last;

    /// <summary>The outputs and metrics that came with the restored checkpoint.</summary>
    public EarlierResults Earlier => sender.Earlier;

    /// <summary>When the program wrote the newest set that is kept; null: it has written none.</summary>
    public DateTimeOffset? WrittenAt { get; private set; }

    private TimeSpan? Every => assignment.Run.Template.CheckpointEvery;

    /// <summary>What lies in the folder now was restored: it is no news.</summary>
    public void BeginRestored()
    {
        try
        {
            _known = CheckpointSet.Read(folder)?.Parts;
        }
        catch (Exception failure) when (IsOfSet(failure))
        {
            AttemptEvents.CheckpointWaits(log, assignment.Attempt, failure);
        }
    }

    /// <summary>Sends sets until the attempt is over.</summary>
    /// <param name="kept">Is told of each that the region has.</param>
    public async Task WhileRunning(Action<KeptCheckpoint> kept, CancellationToken over)
    {
        if (Every is not { } every) return;
        var look = LookEvery(assignment);
        var dueAt = DueAfter(clock.GetUtcNow(), every);
        var failures = 0;
        while (await Passed(look, over))
        {
            try
            {
                var now = clock.GetUtcNow();
                if (Look(now) is not { } set || !IsWhole(set, now) || now < dueAt) continue;
                dueAt = DueAfter(now, every);
                _last = await sender.Send(set, _quiet.Since, over);
                _known = set.Parts;
                WrittenAt = _last.SavedAt;
                failures = 0;
                kept(_last);
            }
            catch (OperationCanceledException) when (over.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure) when (IsOfSet(failure) || failure is StoreUnavailableException)
            {
                AttemptEvents.CheckpointWaits(log, assignment.Attempt, failure);
                if (failure is InvalidDataException or StoreUnavailableException && ++failures == FailuresToTell)
                    folder.TellLog($"checkpoints are not kept now: {failure.Message}");
                dueAt = clock.GetUtcNow() + (look * 2);
            }
        }
    }

    /// <summary>Watches whether a member of a gang saves after it was asked to stop.</summary>
    public void WatchStop(AttemptEndCause cause, Task exited, IAttemptReports reports)
    {
        if (assignment.Run.Gang is not null) BackgroundTask.Observe(writes.WatchStop(cause, exited, reports));
    }

    /// <summary>Keeps the last set, and names it in the attempt's end.</summary>
    public async Task<AttemptEnd> AddTo(AttemptEnd end, bool isOrderly, CancellationToken cancel)
    {
        var (set, note) = await KeepLast(isOrderly, end.EndedAt, cancel);
        if (set is not null && assignment.Run.Gang is not null) sender.KeepOnNode();
        return end with
        {
            CheckpointRef = set?.Reference,
            CheckpointStep = set?.Step ?? 0,
            CheckpointContent = set?.Content,
            CheckpointWrittenAt = WrittenAt,
            SavedToVolume = await writes.OnVolumeSince((end.StartedAt ?? end.EndedAt) - s_startIsSeenWithin),
            Message = note is null ? end.Message : end.Message.Length == 0 ? note : $"{end.Message}; {note}",
        };
    }

    /// <summary>
    /// The newest set that is kept once nothing writes any more; null: there is none. The note says why a later one is
    /// not.
    /// </summary>
    /// <param name="isOrderly">The program ended by itself after it was asked to: what it left is whole.</param>
    /// <param name="cancel">The time for keeping is over.</param>
    public async Task<(KeptCheckpoint? Set, string? Note)> KeepLast(
        bool isOrderly, DateTimeOffset endedAt, CancellationToken cancel)
    {
        try
        {
            if (CheckpointSet.Read(folder) is not { } set) return (_last, null);
            if (_known is not null && set.Parts.SequenceEqual(_known))
            {
                // Outputs that were written after the set belong to it too.
                var hasOutputs = !assignment.Run.Template.Outputs.IsDefaultOrEmpty;
                if (!hasOutputs) return (_last, null);
                return (await sender.Renew(endedAt, cancel) ?? await sender.Send(set, endedAt, cancel), null);
            }

            if (!isOrderly && WhyHalf(set, endedAt) is { } half)
                return (_last, $"its last checkpoint is not used: {half}");
            var sent = await sender.Send(set, endedAt, cancel);
            WrittenAt = set.WrittenAt;
            return (sent, null);
        }
        catch (Exception failure)
            when (IsOfSet(failure) || failure is StoreUnavailableException or OperationCanceledException)
        {
            var why = cancel.IsCancellationRequested
                ? $"the agent had to leave before region '{region}' had all of it"
                : failure.Message;
            return (_last, $"the checkpoint was not kept: {why}");
        }
    }

    /// <summary>The members of a gang upload at the same moments, so that they keep sets of the same steps.</summary>
    private DateTimeOffset DueAfter(DateTimeOffset now, TimeSpan every) =>
        assignment.Run.Gang is null ? now + every : now + every - TimeSpan.FromTicks(now.UtcTicks % every.Ticks);

    /// <summary>Often enough to see the pauses between the files of a set.</summary>
    private static TimeSpan LookEvery(Assignment assignment)
    {
        var part = (assignment.Run.Template.CheckpointEvery ?? TimeSpan.FromSeconds(20)) / 40;
        return part < s_shortestLook ? s_shortestLook : part > s_longestLook ? s_longestLook : part;
    }

    private static bool IsOfSet(Exception failure) =>
        failure is InvalidDataException or IOException or UnauthorizedAccessException or JsonException;

    private async Task<bool> Passed(TimeSpan pause, CancellationToken over)
    {
        await Task.Delay(pause, clock, over).ContinueWith(static _ => { }, TaskScheduler.Default);
        return !over.IsCancellationRequested;
    }

    /// <summary>Null: there is no set that the region does not know.</summary>
    private CheckpointSet? Look(DateTimeOffset now)
    {
        if (CheckpointSet.Read(folder) is not { } set) return null;
        _quiet.Look(set.Parts, now);
        return _known is not null && set.Parts.SequenceEqual(_known) ? null : set;
    }

    private bool IsWhole(CheckpointSet set, DateTimeOffset now)
    {
        if (set.Manifest is not null) return set.NewerThanManifest is null;
        if (!_quiet.IsOver(now)) return false;
        if (_whole is not null && set.Parts.SequenceEqual(_whole)) return true;
        var forGood = Every * 10 > s_openAtLeast ? Every * 10 : s_openAtLeast;
        if (now - _quiet.Since <= forGood && IsBeingWritten(set)) return false;
        _whole = set.Parts;
        return true;
    }

    private bool IsBeingWritten(CheckpointSet set)
    {
        var files = new TaskFolder(folder.Checkpoint, folder.OfTask);
        return set.Parts.Any(part =>
        {
            using var held = files.Hold(part.Name, out _);
            using var open = FileCalls.OpenToRead(FileCalls.PathOf(held));
            return FileCalls.IsBeingWritten(open);
        });
    }

    /// <summary>Why the program may have been ended in the middle of a set; null: it was not.</summary>
    private string? WhyHalf(CheckpointSet set, DateTimeOffset endedAt)
    {
        if (set.Manifest is not null)
        {
            return set.NewerThanManifest is { } newer ? $"'{newer}' was written to after its manifest" : null;
        }

        const string Half = "it was being written when the program ended";
        if (Every is not null) return _whole is not null && set.Parts.SequenceEqual(_whole) ? null : Half;
        var ended = DateTimeOffset.UtcNow - (clock.GetUtcNow() - endedAt);       // as the clock of files has it
        var newest = set.Parts.Max(p => p.State.ChangedAt);
        var changed = DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(newest / 1000);
        return ended - changed < _quiet.Needed ? Half : null;
    }
}
