namespace Lepton.Scheduling.StateMachines.Agents;

/// <summary>The pauses of one attempt, as its agent counts them.</summary>
internal sealed class AgentPauses
{
    /// <summary>The runtime was told to pause the attempt, and has not reported the pause yet.</summary>
    public bool IsAsked { get; set; }

    /// <summary>When the pause began that lasts; null: the attempt is not known to be paused.</summary>
    public DateTimeOffset? Since { get; private set; }

    /// <summary>The length of all pauses that are over.</summary>
    public TimeSpan Total { get; set; }

    public bool IsPausedOrAsked => IsAsked || Since is not null;

    public void Begin(DateTimeOffset at) => (IsAsked, Since) = (false, Since ?? at);

    public void End(DateTimeOffset at)
    {
        if (at > Since) Total += at - Since.Value;
        Since = null;
    }
}
