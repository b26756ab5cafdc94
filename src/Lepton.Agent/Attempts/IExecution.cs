using System.Net.Sockets;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Attempts;

/// <summary>The started command of one attempt, with everything that the command has started.</summary>
internal interface IExecution
{
    /// <summary>When the command began, by the agent's clock; null: before the machine was last started.</summary>
    DateTimeOffset? StartedAt { get; }

    /// <summary>The session that device use is charged to, beside processes that carry the attempt's mark.</summary>
    ProcessIdentity Session { get; }

    /// <summary>Completes when the command has ended.</summary>
    Task Exited { get; }

    /// <summary>The file that was written when the command exited; null: no exit is recorded.</summary>
    string? ExitRecord { get; }

    /// <summary>Since when the execution is paused, whoever paused it; null: it is not paused.</summary>
    DateTimeOffset? PausedSince { get; }

    /// <summary>Freezes the execution. It keeps its memory and its devices. The call is safe to repeat.</summary>
    Task Pause();

    /// <summary>Lets a paused execution go on where it was. The call is safe to repeat.</summary>
    Task Resume();

    /// <summary>
    /// Asks the command to end, and kills it after the grace; null kills at once. Further calls can only hasten the
    /// end. A paused execution is killed without being thawed, and is asked only after it was resumed.
    /// </summary>
    void Stop(TimeSpan? grace);

    /// <summary>Makes a TCP socket in the network of the command.</summary>
    /// <exception cref="IOException">The command has ended.</exception>
    Socket NewSocket(AddressFamily family) => new(family, SocketType.Stream, ProtocolType.Tcp);

    /// <summary>After <see cref="Exited"/>: removes whatever is left, and says how the command ended.</summary>
    Task<ExecutionEnd> Collect();
}
