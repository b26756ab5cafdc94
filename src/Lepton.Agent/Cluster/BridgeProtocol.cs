namespace Lepton.Agent.Cluster;

/// <summary>How an agent talks to its bridge. Each request has <c>?node=NAME</c> and a service account token.</summary>
internal static class BridgeProtocol
{
    /// <summary>GET: the facts of the node as a line of JSON, and another line at each change.</summary>
    public const string Facts = "/v1/facts";

    /// <summary>
    /// POST, with <c>key=FINGERPRINT</c> if the agent has one: an invitation, or 204 if the key counts.
    /// </summary>
    public const string Admission = "/v1/admission";

    /// <summary>While nothing changes, an empty line comes this often.</summary>
    public static readonly TimeSpan SignOfLife = TimeSpan.FromSeconds(5);
}
