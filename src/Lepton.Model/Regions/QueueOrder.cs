using Orleans;

namespace Lepton.Model;

/// <summary>The order of jobs of equal priority in a queue.</summary>
[GenerateSerializer, Alias("QueueOrder")]
public enum QueueOrder
{
    /// <summary>The oldest job goes first.</summary>
    Fifo,

    /// <summary>The job with the least remaining work goes first, and may preempt longer ones.</summary>
    ShortestFirst,

    /// <summary>Users take turns, one task or gang each. The oldest job of each user goes first.</summary>
    UserTurns,
}
