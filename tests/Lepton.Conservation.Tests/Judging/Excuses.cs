using Lepton.Client.Wire;
using Lepton.Conservation.Tests.Drawing;
using Lepton.Conservation.Tests.Fleets;

namespace Lepton.Conservation.Tests.Judging;

/// <summary>The only reasons for a missing file. Each needs both the fact and Lepton's word.</summary>
internal sealed class Excuses(SmallFleet fleet, SeedJob job)
{
    private const string AgeRule = "retention.jobs", SizeRule = "retention.artifactBytes";

    /// <summary>A person or the age rule has deleted the job, and the answer says so.</summary>
    public bool IsDeleted(string answer) =>
        answer.Contains($"deleted by {AgeRule}", StringComparison.Ordinal)
            ? fleet.Plan.Rule == Rule.Age && fleet.Silos.Any(silo => silo.Clock.Span > BatchPlan.AgeOfRule)
            : answer.Contains("deleted by", StringComparison.Ordinal) && job.Ordered == Deletes.Job;

    /// <summary>A person or the size rule has deleted that part of the job, and its record says so.</summary>
    public bool IsDeleted(PlainFile file, TaskDetail task, JobDetail record) => (record.Deleted ?? []).Any(deletion =>
        (deletion.Part == "files" || (deletion.Part == "workingFiles" && IsWorkingFile(file, task)))
        && (deletion.By == SizeRule
            ? fleet.Plan.Rule == Rule.Size
            : deletion.Part == "workingFiles" && job.Ordered == Deletes.WorkingFiles));

    /// <summary>The machine was lost before the attempt had ended, and the status says so.</summary>
    public bool IsLost(Run run, TaskDetail task) => fleet.Find(run.Node) is { IsLost: true }
        && task.Attempts.Any(one => one.Number == run.Attempt && one.End is "NodeLost" or "LeaseExpired");

    /// <summary>Or it was lost later. Of a successful attempt, it may then take only working files.</summary>
    public bool IsLost(PlainFile file, TaskDetail task) => IsLost(file.Writer, task)
        || (fleet.Find(file.Writer.Node) is { IsLost: true }
            && task.WorkingFilesNote?.Contains($"lost with {file.Writer.Node}", StringComparison.Ordinal) == true
            && (file.Area == PlainFolder.Work
                || task.Attempts.Any(one => one.Number == file.Writer.Attempt && one.End != "Completed")));

    /// <summary>So is what an attempt could not send. Its status says so, unless it was declared lost.</summary>
    private static bool IsWorkingFile(PlainFile file, TaskDetail task) => file.Area == PlainFolder.Work
        || task.Attempts.Any(one => one.Number == file.Writer.Attempt && one.End != "Completed"
            && (one.End is "NodeLost" or "LeaseExpired"
                || one.Message?.Contains("were not sent as working files", StringComparison.Ordinal) == true));
}
