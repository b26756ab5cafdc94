using Lepton.Model;

namespace Lepton.Door;

/// <summary>Who calls. The default is a caller who needs no key.</summary>
/// <param name="Token">The call ends when this is revoked; null: it depends on none.</param>
internal readonly record struct Caller(ApiKey? Key, string? Token)
{
    /// <summary>Tells the replica the team and the name of the key.</summary>
    public const string Header = "Lepton-Caller";

    /// <summary>Why the caller can use only the services that anybody may call.</summary>
    public DoorRefusal? Refusal { get; init; }

    /// <summary>Sign-ins have the name of their key or person, so a new one gets no new rate limit.</summary>
    public string? Name => Key is null ? null : $"{Key.Team}/{Key.Name}";

    public string? HeaderValue => Key is null ? null : $"{Key.Team}/{Uri.EscapeDataString(Key.Name)}";

    /// <summary>Null: the caller belongs to no team.</summary>
    public TenantId? Team => Refusal is null ? Key?.Service?.Team ?? Key?.Team ?? TenantId.Default : null;
}
