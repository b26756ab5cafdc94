using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <content>Checkpoints of a guest lie in this region, whose record keeps them here; its owner decides who goes on from
/// them.</content>
public sealed partial class GuestMachine
{
    private void OnCheckpointKept(CheckpointKept kept, CallId call, Effects effects)
    {
        if (_row is not { Phase: GuestPhase.Leased } row || kept.Attempt != row.Attempt || kept.Node != row.Node)
        {
            Replies.NotLive(call, kept.Attempt.Number, _row?.Attempt.Number ?? 0, settings, effects);
            return;
        }

        _row = row with { Checkpoints = row.Checkpoints.With(kept.Checkpoint) };
        effects.Save();
        effects.Reply(call, Ack.Done);
        var saved = new TaskSaved(kept.Attempt, kept.Checkpoint.SavedAt) { SizeBytes = kept.Checkpoint.SizeBytes };
        effects.Send(Address.Of(self), saved with { Set = kept.Checkpoint }, SendMode.Once);
        effects.Send(Address.Of(task), kept, SendMode.UntilAnswered);
    }
}
