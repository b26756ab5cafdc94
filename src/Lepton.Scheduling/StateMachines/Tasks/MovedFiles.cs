using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <summary>Keeps a task's record of its working files true after their attempt has ended.</summary>
internal static class MovedFiles
{
    /// <summary>An attempt that was declared lost gets its files too, when its node returns with them.</summary>
    public static TaskRow? Take(TaskRow? row, WorkingFilesMoved moved, TimeSpan retry, CallId call, Effects effects)
    {
        var run = row?.Attempts.OrEmpty().FirstOrDefault(one => one.Number == moved.Attempt.Number);
        Reply reply = Ack.Done;
        if (run is null && row?.Attempts.OrEmpty() is [var oldest, ..] && moved.Attempt.Number < oldest.Number)
        {
            var earlier = row.EarlierWorkingFiles.OrEmpty();
            var newer = earlier.TakeWhile(file => file.Held?.Attempt != moved.Attempt).ToImmutableArray();
            var older = earlier[newer.Length..].Where(file => file.Held?.Attempt != moved.Attempt);
            row = row with { EarlierWorkingFiles = Newest([.. newer, .. moved.Files, .. older]) };
            effects.Save();
        }
        else if (run is null || run.Region != moved.Node.Region || (run.Node ?? moved.Node) != moved.Node)
        {
            reply = new Refused(RefusalCode.NotFound, $"{moved.Attempt} is not known to have run on {moved.Node}.");
        }
        else if (run.End is not { } end)
        {
            reply = new Busy(retry);
        }
        else if (!moved.Files.SequenceEqual(end.WorkingFiles ?? []))
        {
            var told = run with { End = end with { WorkingFiles = moved.Files } };
            row = row! with { Attempts = row.Attempts.Replace(run, told) };
            effects.Save();
        }

        effects.Reply(call, reply);
        return row;
    }

    /// <summary>It also gets its outputs and its last checkpoint, for downloads. No outcome changes.</summary>
    public static TaskRow? Take(TaskRow? row, ResultsLeft left, TimeSpan retry, CallId call, Effects effects)
    {
        var run = row?.Attempts.OrEmpty().FirstOrDefault(one => one.Number == left.Attempt.Number);
        var isOfNode = run is not null && run.Region == left.Node.Region && (run.Node ?? left.Node) == left.Node;
        effects.Reply(call, isOfNode && run!.End is null ? new Busy(retry) : Ack.Done);
        if (run is null && row?.Attempts.OrEmpty() is [var oldest, ..] && left.Attempt.Number < oldest.Number)
        {
            var outputs = left.Outputs.Select(output => output with { IsUndeclared = true });
            effects.Save();
            row = WithLateSave(row, left.Checkpoint);
            return row with { EarlierWorkingFiles = Newest([.. row.EarlierWorkingFiles.OrEmpty(), .. outputs]) };
        }

        // An end that its agent has reported names all of them already.
        if (!isOfNode || run!.End is not { Artifacts.IsDefaultOrEmpty: true, CheckpointRef: null, LeftFiles: null } end
            || end.Cause is AttemptEndCause.Completed or AttemptEndCause.StoppedEarly) return row;
        var set = row!.CheckpointsNewestFirst().Contains(left.Checkpoint) ? null : left.Checkpoint;
        if (left.Outputs.IsEmpty && set is null) return row;
        effects.Save();
        var told = run with { End = end with { Artifacts = left.Outputs, LeftFiles = set } };
        return WithLateSave(row, set) with { Attempts = row.Attempts.Replace(run, told) };
    }

    /// <summary>An ended task no longer knows its kind, so it keeps the set like a workspace.</summary>
    private static TaskRow WithLateSave(TaskRow row, string? set) =>
        set is null || row.Run?.Template.IsInteractive() == false
            ? row
            : row with { LateSaves = [set, .. row.LateSaves.OrEmpty().Remove(set)] };

    /// <summary>The earlier working files of a record that drops its oldest attempt.</summary>
    public static ImmutableArray<ArtifactRef> WithOldest(TaskRow row) =>
        row.Attempts[0].End?.ForDownloads().ToList() is [_, ..] files
            ? Newest([.. files, .. row.EarlierWorkingFiles.OrEmpty()])
            : row.EarlierWorkingFiles;

    /// <summary>A download has only the newest file of each name. Those on nodes stay, to keep their order.</summary>
    private static ImmutableArray<ArtifactRef> Newest(ImmutableArray<ArtifactRef> files) =>
        [.. files.DistinctBy(file => (file.Listed > 0 ? file.Sha256 : file.Name, file.IsUndeclared, file.Held))];
}
