using Lepton.Model;

namespace Lepton.Agent.Processes;

/// <summary>What is started: program and arguments, never a line for a shell.</summary>
/// <param name="Folder">Where the keeper has record and log.</param>
/// <param name="Grace">Between SIGTERM and the deadline when the lease runs out.</param>
internal sealed record Launch(
    AttemptId Attempt,
    string Folder,
    string WorkFolder,
    IReadOnlyList<string> Command,
    IReadOnlyDictionary<string, string> Environment,
    TimeSpan Grace)
{
    /// <summary>The command is the client of a container engine: what it stands for lives elsewhere.</summary>
    public bool IsClient { get; init; }

    /// <summary>What the end of the lease does to the session.</summary>
    public DisconnectPolicy Disconnect { get; init; } = new(DisconnectAction.Stop, TimeSpan.Zero);

    /// <summary>Values that its log must not show.</summary>
    public IEnumerable<string> Secrets { get; init; } = [];
}
