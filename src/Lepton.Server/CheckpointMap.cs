using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>What a task's record knows of one of its checkpoints.</summary>
internal static class CheckpointMap
{
    public static TaskCheckpoint Of(string reference, TaskRow row)
    {
        foreach (var attempt in row.Attempts.OrEmpty())
        {
            foreach (var set in attempt.Checkpoints.OrEmpty())
            {
                if (set.Reference != reference) continue;
                return new TaskCheckpoint
                {
                    Reference = reference,
                    Attempt = attempt.Number,
                    SavedAt = set.SavedAt,
                    Step = set.Step == 0 ? null : set.Step,
                    Files = set.Files,
                    SizeBytes = set.SizeBytes,
                };
            }

            if (attempt.End is not { } end) continue;
            if (end.CheckpointRef != reference && end.LeftFiles != reference) continue;
            return new TaskCheckpoint
            {
                Reference = reference,
                Attempt = attempt.Number,
                SavedAt = end.EndedAt,
                Step = end.CheckpointStep == 0 ? null : end.CheckpointStep,
            };
        }

        return new TaskCheckpoint { Reference = reference };
    }
}
