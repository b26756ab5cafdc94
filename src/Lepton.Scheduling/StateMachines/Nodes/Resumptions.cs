using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>Decides whether an attempt that its agent reports as paused may go on.</summary>
/// <remarks>
/// Only its node ends an attempt of the own region, so the grant is proof enough. The owner of a guest may have taken
/// it back, and is asked. The owner's answer counts for half a lease from the question.
/// </remarks>
internal sealed class Resumptions(NodeId node, RegionSettings settings)
{
    /// <param name="regionBackAt">When the region last came back.</param>
    public bool Allows(LiveGrant live, DateTimeOffset regionBackAt, Moment now, Effects effects)
    {
        // A store that has gone back knows nothing of replacements, which have all stopped after this time.
        if (live.Grant.MayBeOver && now.At < regionBackAt + settings.DelegationTakeBack) return false;
        var attempt = live.Grant.Attempt;
        if (attempt.Task.Lessor() == node.Region) return true;
        if (live.Grant.StopAsked is not null) return false;
        if (now.At < live.OwnerAgreesUntil) return true;
        if (live.OwnerAskedAt is not null) return false;
        live.OwnerAskedAt = now.At;
        effects.Send(Address.Of(attempt.Task), new StillWanted(attempt, node.Region) { Resumes = true }, SendMode.Once);
        return false;
    }

    public void TakeAnswer(LiveGrant live, Reply reply, Effects effects)
    {
        if (reply is Ack)
        {
            live.OwnerAgreesUntil = live.OwnerAskedAt + (settings.NodeLease / 2);
            effects.HintAgent();
        }

        live.OwnerAskedAt = null;
    }
}
