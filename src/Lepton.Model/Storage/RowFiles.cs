using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>A file that a row names. It lists further files if its <see cref="ArtifactRef.Listed"/> is set.</summary>
/// <param name="Part">Working files, or else <see cref="DeletedPart.Files"/>.</param>
internal readonly record struct RowFile(ArtifactRef File, DeletedPart Part = DeletedPart.Files)
{
    public bool IsTakenBy(ImmutableArray<Deletion> deletions)
    {
        foreach (var deletion in deletions.OrEmpty())
        {
            if (deletion.Takes(Part, File.Region)) return true;
        }

        return false;
    }
}

/// <summary>Finds the files that rows name: inputs, code, outputs, working files and checkpoints.</summary>
internal static class RowFiles
{
    /// <param name="inGang">The members of a gang resume from a common step, so they keep more checkpoints.</param>
    public static IEnumerable<RowFile> Of(Row row, bool inGang = true) => row switch
    {
        JobRow job => Of(job.Spec, job.Job.Owner),
        TaskRow task => Of(task, inGang),
        GuestRow guest => Of(guest.Run).Concat(Of(guest.End))
            .Concat(Sets([guest.End?.CheckpointRef, guest.End?.LeftFiles]))
            .Concat(Sets(guest.Checkpoints.OrEmpty().Select(set => set.Reference))),
        RangeRow { Number: not null } or SegmentRow => Plain(BuddyFiles.Of(row)),
        _ => [],
    };

    /// <param name="owner">The region in which an upload lies unless the spec names another.</param>
    public static IEnumerable<RowFile> Of(JobSpec spec, RegionId owner) => spec.Groups.OrEmpty()
        .SelectMany(group => Inputs(group.Template, group.Inputs.OrEmpty(), owner))
        .Concat(Sets(spec.Earlier?.Checkpoints.Values ?? []));

    /// <summary>What one run reads: inputs, files, outputs of others, and the checkpoint that it resumes.</summary>
    public static IEnumerable<RowFile> Of(RunSpec? run) => run is null
        ? []
        : Inputs(run.Template, [run.Input], run.Task.Owner)
            .Concat(Plain(run.Upstream.OrEmpty().SelectMany(upstream => upstream.Artifacts.OrEmpty())))
            .Concat(Sets([run.RestoreFrom, .. run.GangSets ?? []]));

    public static IEnumerable<RowFile> Sets(IEnumerable<string?> references) =>
        Plain(references.OfType<string>().Select(BuddyFiles.Set));

    private static IEnumerable<RowFile> Of(TaskRow task, bool inGang)
    {
        var sets = task.CheckpointsNewestFirst().Distinct().Take(KeptCheckpoint.SetsKept)
            .Union(CheckpointReads.UnreadSets(task)).Union(task.SetsNotResumed())
            .Union(inGang ? CheckpointStep.Of(task).Select(step => step.Reference) : [])
            .Union(task.CopiedCheckpoints.OrEmpty().Select(set => set.Reference));
        return Of(task.Run).Concat(Sets(sets)).Concat(task.Attempts.OrEmpty().SelectMany(attempt => Of(attempt.End)))
            .Concat(Working(task.EarlierWorkingFiles.OrEmpty()));
    }

    private static IEnumerable<RowFile> Of(AttemptEnd? end) => end is null
        ? []
        : Plain(end.Artifacts.OrEmpty()).Concat(Working(end.WorkingFiles ?? []));

    /// <summary>A file that its node has not read yet has no hash, and no store has it.</summary>
    private static IEnumerable<RowFile> Working(IEnumerable<ArtifactRef> files) =>
        files.Where(file => file.Sha256.Length > 0).Select(file => new RowFile(file, DeletedPart.WorkingFiles));

    private static IEnumerable<RowFile> Inputs(TaskTemplate task, IEnumerable<InputRef?> inputs, RegionId owner) =>
        Plain(
            from input in inputs.Append(task.Files).OfType<InputRef>()
            let sha256 = DataUri.Parse(input.Uri).Sha256
            where sha256 is not null
            select new ArtifactRef("", input.Region ?? owner, sha256, input.SizeBytes))
        .Concat(Plain(task.InputArtifacts()));

    private static IEnumerable<RowFile> Plain(IEnumerable<ArtifactRef> files) => files.Select(one => new RowFile(one));
}
