using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>An attempt whose command was started, as hooks see it.</summary>
/// <param name="Stop">Ends it with a cause, a grace period or null to kill at once, and a message.</param>
internal sealed record RunningAttempt(
    IExecution Execution, ProcessTree Tree, Action<AttemptEndCause, TimeSpan?, string> Stop);
