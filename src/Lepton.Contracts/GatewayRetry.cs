using System.Net;
using Orleans;

namespace Lepton.Contracts;

/// <summary>
/// Tries an Orleans gateway again for as long as it takes, and finds out meanwhile whether it would ever let this
/// program in.
/// </summary>
/// <param name="pause">Between two tries.</param>
public sealed class GatewayRetry(IPEndPoint gateway, TimeSpan pause) : IClientConnectionRetryFilter
{
    /// <summary>
    /// How often a client asks which grains there are. A silo that still starts says none, and whoever has heard that can
    /// send it nothing until it asks again: by Orleans' own pause, for a minute.
    /// </summary>
    public static readonly TimeSpan LearnGrainsEvery = TimeSpan.FromSeconds(1);

    /// <summary>Why the gateway does not let this program in; null: it does, or has not said so.</summary>
    public string? Refusal { get; private set; }

    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        Refusal = (await GatewayPass.AskFor(gateway, null, null, null, cancellationToken)).Refusal;
        await Task.Delay(pause, cancellationToken);
        return true;
    }
}
