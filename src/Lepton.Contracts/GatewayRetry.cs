using System.Net;
using Orleans;

namespace Lepton.Contracts;

/// <summary>
/// Tries an Orleans gateway again for as long as it takes, and finds out meanwhile whether it would ever let this
/// program in.
/// </summary>
/// <param name="pause">Between two tries.</param>
/// <param name="key">That the program shows; null: none.</param>
public sealed class GatewayRetry(IPEndPoint gateway, TimeSpan pause, string? key = null) : IClientConnectionRetryFilter
{
    /// <summary>
    /// How often a client asks which grains there are. A silo that still starts says none, and whoever has heard that can
    /// send it nothing until it asks again: by Orleans' own pause, for a minute.
    /// </summary>
    public static readonly TimeSpan LearnGrainsEvery = TimeSpan.FromSeconds(1);

    /// <summary>What the gateway has said of the key last.</summary>
    public GatewayAnswer Answer { get; private set; } = new(null, null);

    /// <summary>Why the gateway lets nobody in with this key; null: it does, or has not said so.</summary>
    public string? Refusal => Answer.Refusal;

    /// <summary>A program that somebody waits for gives up then; a service goes on.</summary>
    public bool EndsIfRefused { get; init; }

    /// <summary>Of a gateway on another machine; null: it is on this one.</summary>
    public GatewayTls? Tls { get; init; }

    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        Answer = await GatewayPass.AskFor(gateway, key, Tls, cancellationToken);
        if (EndsIfRefused && Refusal is not null) return false;
        await Task.Delay(pause, cancellationToken);
        return true;
    }
}
