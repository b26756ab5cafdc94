using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>Finds the files that the rows and messages of buddy jobs name.</summary>
internal static class BuddyFiles
{
    private const string SetName = "checkpoint";

    /// <summary>The files that must be in two regions before a machine hears the message.</summary>
    public static ImmutableArray<ArtifactRef> Of(Message message) => message switch
    {
        SubmitJob submit => [.. Of(submit.Spec, submit.Job.Owner)],
        ChangeSchedule { Spec: { } spec } change => [.. Of(spec, change.Id.Owner)],
        AttemptEnded ended => Results(ended.End),
        ResultsLeft left => left.Outputs,
        WorkingFilesMoved moved => Stored(moved.Files),
        ExchangeItems ask => [.. RangeResults.FilesOf(ask.Exchange.Finished)],
        _ => [],
    };

    /// <summary>The files that a write names for the first time.</summary>
    public static IEnumerable<ArtifactRef> NewIn(KeptRow write) => write.Value?.Row switch
    {
        JobRow job when write.ExpectedETag == 0 => Of(job),
        ScheduleRow schedule => Of(schedule),
        TaskRow task => Results(task.Current?.End).Concat(Copied(task)),
        RangeRow or SegmentRow => Of(write.Value.Row),
        _ => [],
    };

    /// <summary>The files that a new buddy needs with a row.</summary>
    public static IEnumerable<ArtifactRef> Of(Row? row) => row switch
    {
        JobRow job => Of(job.Spec, job.Job.Owner).Concat(job.Spec.Earlier?.Checkpoints.Values.Select(Set) ?? []),
        ScheduleRow { Phase: not SchedulePhase.Removed } schedule => Of(schedule.Spec, schedule.Id.Owner),
        TaskRow task => task.Attempts.OrEmpty().SelectMany(a => Results(a.End)).Concat(Copied(task))
            .Concat(Stored(task.EarlierWorkingFiles.OrEmpty())),
        RangeRow range => RangeResults.FilesOf(range.Results),
        SegmentRow segment => RangeResults.FilesOf(segment.Ranges),
        _ => [],
    };

    /// <summary>The index of a checkpoint, from its reference <c>region/sha256</c>. It lists the other files.</summary>
    public static ArtifactRef Set(string reference)
    {
        var slash = reference.LastIndexOf('/');
        return new(SetName, new RegionId(reference[..Math.Max(0, slash)]), reference[(slash + 1)..], 0)
        {
            Listed = 1,
        };
    }

    public static bool IsSet(ArtifactRef file) => file is { Name: SetName, Listed: 1 };

    /// <summary>The checkpoint folder at a success holds the final model.</summary>
    private static ImmutableArray<ArtifactRef> Results(AttemptEnd? end) =>
        end is { Cause: AttemptEndCause.Completed, CheckpointRef: { } last }
            ? Stored(end.AllFiles()).Add(Set(last))
            : Stored(end?.AllFiles() ?? []);

    /// <summary>Working files on a node are copied when they have reached the store.</summary>
    private static ImmutableArray<ArtifactRef> Stored(ImmutableArray<ArtifactRef> files) =>
        files.RemoveAll(static file => file.Held is not null);

    private static IEnumerable<ArtifactRef> Copied(TaskRow task) =>
        task.CopiedCheckpoints.OrEmpty().Select(set => Set(set.Reference));

    private static IEnumerable<ArtifactRef> Of(JobSpec spec, RegionId owner) =>
        Named(spec, owner).Concat(spec.Groups.SelectMany(group => group.Template.InputArtifacts()));

    private static IEnumerable<ArtifactRef> Named(JobSpec spec, RegionId owner) =>
        from input in spec.Groups.SelectMany(g => g.Inputs.OrEmpty().Append(g.Template.Files)).OfType<InputRef>()
        let sha256 = DataUri.Parse(input.Uri).Sha256
        where sha256 is not null
        select new ArtifactRef(input.Uri, input.Region ?? owner, sha256, input.SizeBytes);
}
