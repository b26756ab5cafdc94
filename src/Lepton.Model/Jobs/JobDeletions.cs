using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>The rules of deleting a job or a part of it.</summary>
internal static class JobDeletions
{
    /// <summary>Whether Lepton has submitted the job itself, as a replica or to copy inputs.</summary>
    public static bool IsBookkeeping(JobSpec job) =>
        job.Groups.OrEmpty() is [{ Template: { Replica: not null } or { CopyTarget: not null } }, ..];

    /// <summary>Null: it may be deleted. Only a size limit takes logs of an active job's ended tasks.</summary>
    public static Refused? Refusal(JobRow job, Deletion deletion) => job switch
    {
        { EndedAt: null } when deletion is not { Part: DeletedPart.Logs, Reason: DeletionReason.SizeRule } => new(
            RefusalCode.Conflict, $"Job {job.Job} has not ended.", $"Use `lepton cancel {job.Job} --wait` first."),
        { IsKept: true } => new(
            RefusalCode.Conflict, $"Job {job.Job} is kept.", $"Use `lepton keep {job.Job} --undo` first."),
        _ => null,
    };

    /// <summary>The deletion that has already taken all that this one would; null: there is none.</summary>
    public static Deletion? Earlier(JobRow job, Deletion deletion) =>
        job.Deletions.OrEmpty().FirstOrDefault(earlier => earlier.Takes(deletion.Part, deletion.Region));

    /// <summary>The row at the job's key after the deletion.</summary>
    public static Row After(JobRow job, Deletion deletion) => deletion.Part != DeletedPart.Job
        ? job with { Deletions = job.Deletions.OrEmpty().Add(deletion) }
        : new HeldKeyRow
        {
            Job = job.Job,
            HeldFor = job.Job,
            HeldAt = deletion.At,
            Deletion = deletion,
            Team = job.Spec.Tenant,
            Remains = new([.. RowFiles.Of(job).Select(one => one.File).DistinctBy(file => file.Sha256)])
            {
                Since = job.Deletions.OrEmpty().Append(deletion).Min(one => one.At),
                Name = job.Spec.TaskCount > 1 ? job.Spec.Name : null,
            },
        };

    /// <summary>The deletion that has taken such a file; null: there is none.</summary>
    public static Deletion? Taking(this ImmutableArray<Deletion> deletions, DeletedPart part, RegionId region) =>
        deletions.OrEmpty().FirstOrDefault(deletion => deletion.Takes(part, region));

    /// <summary>A task as people see it: without the working files that were deleted.</summary>
    public static TaskRow Without(this TaskRow task, ImmutableArray<Deletion> deletions) => deletions.IsDefaultOrEmpty
        ? task
        : task with
        {
            Attempts =
            [
                .. from attempt in task.Attempts.OrEmpty()
                   let deletion = deletions.Taking(DeletedPart.WorkingFiles, attempt.Region)
                   select deletion is null || attempt.End is null
                       ? attempt
                       : attempt with
                       {
                           End = attempt.End with
                           {
                               WorkingFiles = null,
                               WorkingFilesNote = null,
                               WorkingFilesLeftOut = null,
                               Withheld = null,
                           },
                       },
            ],
            EarlierWorkingFiles = task.EarlierWorkingFiles.OrEmpty()
                .RemoveAll(file => deletions.Taking(DeletedPart.WorkingFiles, file.Region) is not null),
        };

    /// <summary>The bytes of a part that a row of the job stands for. Other jobs may share some of them.</summary>
    public static long BytesOf(Row row, DeletedPart part, ImmutableArray<Deletion> earlier)
    {
        var files = RowFiles.Of(row is TaskRow ended ? ended with { Run = null } : row)
            .Where(one => (part != DeletedPart.WorkingFiles || one.Part == part) && !one.IsTakenBy(earlier))
            .Select(one => one.File).DistinctBy(file => file.Sha256)
            .Sum(file => file.Listed > 0 ? file.ListedBytes : file.SizeBytes);
        if (row is not TaskRow task || part == DeletedPart.WorkingFiles) return files;
        var hasSet = task.Current is { } last && earlier.Taking(DeletedPart.Files, last.Region) is null;
        return files + (hasSet ? CheckpointProfile.Of(task)?.Bytes ?? 0 : 0)
            + task.Attempts.OrEmpty().Sum(attempt => attempt.End?.LogBytes ?? 0);
    }
}
