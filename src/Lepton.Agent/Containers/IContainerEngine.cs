namespace Lepton.Agent.Containers;

/// <summary>What <see cref="EngineWatch"/> asks of the program that runs images.</summary>
internal interface IContainerEngine
{
    /// <summary>Whether it has a daemon, which may stop answering at any time.</summary>
    bool HasDaemon => false;

    /// <summary>Changes when its daemon restarts; null: none runs.</summary>
    string? DaemonInstance => null;

    /// <summary>Why no container can run now, with the remedy; null: the engine is healthy.</summary>
    Task<string?> Probe(CancellationToken cancel);
}
