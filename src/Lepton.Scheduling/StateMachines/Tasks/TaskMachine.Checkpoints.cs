using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <content>Checkpoints that leave the node while the attempt runs: the next one begins with the newest, whatever
/// becomes of the node.</content>
public sealed partial class TaskMachine
{
    private void OnCheckpointKept(CheckpointKept kept, CallId call, Moment now, Effects effects)
    {
        if (!IsLive || kept.Attempt.Number != _row!.Attempt || IsElsewhere(kept.Node))
        {
            Replies.NotLive(call, kept.Attempt.Number, _row?.Attempt ?? 0, settings, effects);
            return;
        }

        OnPlaced(effects);
        Store(_row.Current!.WithTiming(_heard, _grantedAt).WithCheckpoint(kept.Checkpoint, now.At), effects);
        effects.Reply(call, Ack.Done);
        var news = new TaskSaved(kept.Attempt, kept.Checkpoint.SavedAt) { SizeBytes = kept.Checkpoint.SizeBytes };
        effects.Send(Address.Of(self), news with { Set = kept.Checkpoint }, SendMode.Once);
        _copies.Follow(_row, effects);
    }
}
