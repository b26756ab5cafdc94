using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>How an execution ended, as its runner sees it. A stop by the agent overrides the cause.</summary>
/// <param name="ExitCode">The command's exit code, or 128 + n for signal n; null: nobody could tell.</param>
internal sealed record ExecutionEnd(AttemptEndCause Cause, int? ExitCode, string Message)
{
    /// <summary>The command died of SIGTERM, and the programs that it had started ended within their grace.</summary>
    public bool ChildrenEndedInOrder { get; init; }

    /// <summary>A part of the node has failed, so the attempt uses no retry.</summary>
    public bool IsNodeFault { get; init; }
}
