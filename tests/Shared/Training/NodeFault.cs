namespace Lepton.Simulation.Training;

/// <summary>How a fault of a node shows.</summary>
internal enum Symptom
{
    /// <summary>The node and its agent are gone at once.</summary>
    Down,

    /// <summary>The driver reports that a GPU has fallen off the bus, and the rank crashes.</summary>
    Gpu,

    /// <summary>An InfiniBand port goes down, and all ranks hang.</summary>
    Link,

    /// <summary>Every rank on the node crashes, and the agent sees no cause. An operator drains it later.</summary>
    Crash,

    /// <summary>An operator drains a node that still works.</summary>
    Maintenance,
}

/// <summary>A fault of one node. Its times count from the submit of the training, and may lie before it.</summary>
internal sealed record NodeFault(int Node, TimeSpan From, TimeSpan Until, Symptom Symptom);
