using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Who may call: the caller itself, and keys.</summary>
public interface ILeptonAccess
{
    /// <summary>Who the server takes this client for.</summary>
    Task<WhoAmI> WhoAmIAsync(CancellationToken cancel = default);

    /// <summary>Makes a key. It is known in every region a moment later, and shown only now.</summary>
    Task<ApiKeyCreated> CreateKeyAsync(NewApiKey key, CancellationToken cancel = default);

    /// <summary>All keys of the fleet, the newest first, without their secrets.</summary>
    Task<Page<ApiKeyDetail>> ListKeysAsync(CancellationToken cancel = default);

    /// <summary>Ends a key in every region.</summary>
    /// <param name="key">Its id, or its name.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<ApiKeyDetail> RevokeKeyAsync(string key, CancellationToken cancel = default);

    /// <summary>Ends the key that this client shows, where a person got it by signing in. Other keys go on.</summary>
    Task<ApiKeyDetail> SignOutAsync(CancellationToken cancel = default);

    /// <summary>Calls that changed something or were refused, the newest first.</summary>
    Task<Page<AuditEntry>> ListAuditAsync(AuditFilter filter, CancellationToken cancel = default);
}
