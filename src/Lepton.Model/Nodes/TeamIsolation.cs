using Orleans;

namespace Lepton.Model;

/// <summary>How a node keeps the tasks of different teams apart.</summary>
[GenerateSerializer, Alias("TeamIsolation")]
public enum TeamIsolation
{
    /// <summary>All tasks run side by side as the agent's user.</summary>
    None,

    /// <summary>The node runs tasks of one team at a time, as the agent's user.</summary>
    Exclusive,

    /// <summary>The tasks of each team run as a Unix user of that team.</summary>
    Users,
}
