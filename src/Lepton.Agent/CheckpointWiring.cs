using System.Diagnostics.CodeAnalysis;
using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Metrics;
using Lepton.Agent.Transfers;
using Lepton.Model;

namespace Lepton.Agent;

/// <summary>The parts that restore and keep the checkpoints of one attempt.</summary>
internal sealed record CheckpointParts(
    CheckpointFolder Files,
    CheckpointRestore Restore,
    CheckpointWrites Writes,
    AttemptCheckpoints Checkpoints,
    SharedFolder? Shared,
    SeparateFolder? Separate,
    SamePaths? Paths,
    ResumeWatch? Resume);

internal static class CheckpointWiring
{
    [SuppressMessage("Reliability", "CA2000", Justification = "The run disposes its hooks.")]
    public static CheckpointParts NewCheckpoints(
        this AgentParts parts, Assignment assignment, AttemptFolder folder, Staging staging, RegionCopies copies,
        RunMetrics metrics, IAttemptReports reports)
    {
        var (run, region, data, clock) = (assignment.Run, parts.Node.Region, parts.Data, parts.SaveClock);
        folder.CheckpointInWork = run.Template.CheckpointFolder is ['/', ..] ? null : run.Template.CheckpointFolder;
        var files = new CheckpointFolder(run, folder, parts.FileClock);
        var volume = parts.Volumes.FirstOrDefault(one => one.Name == assignment.CheckpointVolume);
        var isShared = run.MayShareFolder() && (run.Template.CheckpointShared ?? assignment.CheckpointVolume is { });
        var shared = isShared
            ? new SharedFolder(assignment, folder, files, volume, new(assignment, copies, data), parts.Writers, clock)
            : null;
        var sender = new CheckpointSender(
            assignment, folder, files, region, data, copies,
            new(assignment, folder, copies, new(assignment, folder, staging)), parts.Cache, metrics, parts.Clock);
        var writes = new CheckpointWrites(assignment, folder, parts.Volumes, parts.Clock);
        var saves = new SaveReports(assignment.Attempt, folder, reports);
        var mayResume = run is { IsSetupOnly: false, Template.Map: null } && !run.Template.IsInteractive()
            && (run.Resumes || (run.Gang is not null && assignment.Attempt.Number > 1));
        var resume = mayResume ? new ResumeWatch(run, region, folder, () => files.Hashed, saves) : null;
        if (resume is not null) files.Opening = resume.BeforeAgentReads;
        var paths = !run.IsSetupOnly && (run.Resumes || TaskPaths.AreNeeded(run.Template))
            ? new SamePaths(assignment, folder, files, saves, parts.StateFolder, parts.MayMount, clock)
            : null;
        return new(
            files,
            new(
                assignment, folder, files, shared, paths, parts.Node, staging, copies, parts.Cache, parts.Clock,
                reports),
            writes,
            new(assignment, files, region, sender, writes, saves, clock, parts.Log),
            shared,
            SeparateFolder.IsNeeded(assignment) ? new(assignment, files, data, clock) : null,
            paths,
            resume);
    }
}
