namespace Lepton.Agent.Attempts;

/// <summary>The attempt cannot be started as it is asked for; the message is shown to the user.</summary>
internal sealed class PreparationException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Nothing is wrong with the task: it waits and is tried again, and no retry is counted.</summary>
    public bool MayWorkLater { get; init; }

    /// <summary>The node has a condition, so the task starts elsewhere and uses no retry.</summary>
    public bool IsNodeFault { get; init; }

    /// <summary>The checkpoint that it was to go on from is not whole any more: an earlier one may be.</summary>
    public bool CheckpointIsDamaged { get; init; }

    /// <summary>Another member of its gang meets the same fault, and only that one can mend it.</summary>
    public bool WaitsForGang { get; init; }
}
