namespace Lepton.Agent.Attempts;

/// <summary>The parts of a <see cref="Workload"/> that hooks change.</summary>
/// <param name="Input">The path of the task's input; null: it has none.</param>
/// <param name="User">The user of the task's team; null: it runs as the agent's user.</param>
internal sealed record WorkloadDraft(
    List<string> Command, IDictionary<string, string> Variables, string? Input, TeamUser? User)
{
    /// <summary>The words before the command. So the wrapper of an earlier hook runs that of a later one.</summary>
    public List<string> Wrappers { get; } = [];

    /// <inheritdoc cref="Workload.SharedFolders"/>
    public List<string> SharedFolders { get; } = [];

    /// <inheritdoc cref="Workload.ReadOnlyFolders"/>
    public List<string> ReadOnlyFolders { get; } = [];

    /// <summary>The task runs in a container or pod, or gets mounts of its own.</summary>
    public Func<Task<bool>> HasMounts { get; init; } = static () => Task.FromResult(false);

    /// <summary>Read-only folders that a process must not write to either. They need <see cref="HasMounts"/>.</summary>
    public List<string> ProtectedFolders { get; } = [];
}
