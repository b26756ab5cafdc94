using k8s;
using k8s.Models;

namespace Lepton.Kubernetes.Bridge;

/// <summary>Finds out from the API server on which node an agent runs, by its service account token.</summary>
internal sealed class AgentTokens(IKubernetes api, string ownNamespace, string account)
{
    /// <summary>A token for the bridge is worth nothing at the API server, and the other way round.</summary>
    public const string Audience = "lepton-bridge";

    private const string Extra = "authentication.kubernetes.io/";

    /// <returns>The uid that the node had when the token was made.</returns>
    /// <exception cref="UnauthorizedAccessException">It is not the token of an agent on that node.</exception>
    /// <exception cref="IOException">The API server does not say.</exception>
    public async Task<string> Judge(string token, string node, CancellationToken cancel)
    {
        var asked = new V1TokenReview { Spec = new V1TokenReviewSpec { Token = token, Audiences = [Audience] } };
        var status = (await ApiFailure.Guard(
            "review a token",
            limit => api.AuthenticationV1.CreateTokenReviewAsync(asked, cancellationToken: limit),
            cancel)).Status;
        if (status?.Authenticated != true || status.Audiences?.Contains(Audience) != true)
        {
            throw new UnauthorizedAccessException($"The token is not valid for the audience {Audience}.");
        }

        if (status.User.Username != $"system:serviceaccount:{ownNamespace}:{account}")
        {
            throw new UnauthorizedAccessException(
                $"The token is that of {status.User.Username}, not of the agents' service account.");
        }

        if (Claim("node-name") is not { } name || Claim("node-uid") is not { } uid)
        {
            throw new UnauthorizedAccessException(
                "The token names no node. It must be that of a pod, in Kubernetes 1.30 or newer.");
        }

        return name == node ? uid : throw new UnauthorizedAccessException($"The token is for {name}, not for {node}.");

        string? Claim(string key) =>
            status.User.Extra?.TryGetValue(Extra + key, out var values) == true && values is [var only] ? only : null;
    }
}
