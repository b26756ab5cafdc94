using Lepton.Identity;

namespace Lepton.Agent.Bridge;

/// <summary>What a bridge is told at its start.</summary>
/// <param name="Namespace">That of the agents, of the Secret and of the ConfigMap.</param>
/// <param name="AgentAccount">The service account whose pods are admitted as nodes.</param>
/// <param name="Address">Where agents reach the bridge.</param>
internal sealed record BridgeOptions(
    string Namespace, string Secret, string ConfigMap, string AgentAccount, Uri Address)
{
    public Invitation? Invitation { get; init; }

    /// <summary>Stands for an invitation, as often as one is needed.</summary>
    public BridgeToken? Token { get; init; }
}

/// <param name="Region">The region's https address.</param>
internal sealed record BridgeToken(Uri Region, string Cluster, string Secret);
