using Lepton.Client.Wire;

namespace Lepton.Server;

/// <summary>Keeps callers that reach the gateway without the REST API from moving regions.</summary>
internal static class OperatorCheck
{
    /// <exception cref="LeptonException">The caller is no operator.</exception>
    public static void RequireOperator(this Caller caller, string action)
    {
        if (caller.IsOperator) return;
        throw LeptonException.Of(ProblemCodes.NotAllowed, $"{caller.Name} may not {action}.", "Ask an admin.");
    }
}
