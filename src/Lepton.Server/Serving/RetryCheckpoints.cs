using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Says whether a retry resumes from checkpoints or begins anew, and how to get the other.</summary>
internal static class RetryCheckpoints
{
    private const string OtherFolder = "To begin anew, name another folder with --set checkpoint.path=VOLUME/FOLDER.";

    public static bool Resumes(this RetryOptions options) => options.Resume ?? options.OnlyFailed;

    /// <summary>Lepton never deletes a checkpoint folder on a volume, so a program would still resume there.</summary>
    public static void RequirePossible(JobSpec earlier, JobSpec retry, RetryOptions options)
    {
        if (options.Resume != false || OnSameVolume(earlier, retry).FirstOrDefault() is not { } group) return;
        throw LeptonException.Of(
            ProblemCodes.Conflict,
            $"Task {group.Name} would find its checkpoints in {group.Template.CheckpointPath}.",
            OtherFolder);
    }

    /// <summary>The number of tasks that resume. A gang resumes as a whole, even if only one member saves.</summary>
    public static int Count(JobSpec earlier, JobSpec retry)
    {
        if (retry.Earlier is not { } taken) return 0;
        var restored = taken.Checkpoints.Keys.Select(index => retry.GroupOf(index).GangOf(index)).Distinct();
        return restored.Sum(gang => gang.Count)
            + OnSameVolume(earlier, retry).Sum(group => group.Count - taken.Indexes.Count(group.Contains));
    }

    /// <summary>Returns null if checkpoints play no part, or if the caller got what it asked for.</summary>
    public static string? Note(JobDescription earlier, JobSpec retry, RetryOptions options)
    {
        if (OnSameVolume(earlier.Spec, retry).FirstOrDefault() is { } shared)
        {
            return $"{shared.Name} resumes from the checkpoints in {shared.Template.CheckpointPath}. {OtherFolder}";
        }

        if (retry.Earlier?.Checkpoints.Count > 0)
        {
            return options.Resume is null ? "tasks resume from their checkpoints. --from-scratch begins anew." : null;
        }

        var mayExpectOne = options.Resume ?? ((earlier.Phase != JobPhase.Succeeded || options.Task is not null)
            && earlier.Spec.Groups.Any(group => group.Template is { CheckpointEvery: not null, CheckpointPath: null }));
        if (!mayExpectOne) return null;
        return options.Resumes()
            ? "the retry begins anew, because no task has a usable checkpoint."
            : $"the retry begins anew. To resume from checkpoints, cancel it and run: lepton retry {earlier.Job}"
                + $"{(options.Task is { } task ? $"/{task}" : "")} --resume";
    }

    private static IEnumerable<TaskGroup> OnSameVolume(JobSpec earlier, JobSpec retry) => retry.Groups.Where(group =>
        group.Template.CheckpointPath is { } path && earlier.Groups.Any(old => old.Template.CheckpointPath == path));
}
