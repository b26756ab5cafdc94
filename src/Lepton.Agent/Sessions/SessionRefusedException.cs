namespace Lepton.Agent.Sessions;

/// <summary>A session cannot begin. The message is for the caller.</summary>
internal sealed class SessionRefusedException(string message, string? hint = null) : Exception(message)
{
    public string? Hint => hint;
}
