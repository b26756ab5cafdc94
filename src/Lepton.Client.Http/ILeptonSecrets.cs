using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Secrets of teams: values that tasks get under <c>run.secrets</c>, and nobody reads.</summary>
public interface ILeptonSecrets
{
    /// <summary>Sets a secret, or replaces its value. Tasks that start from now on get it.</summary>
    Task<SecretDetail> SetSecretAsync(NewSecret secret, CancellationToken cancel = default);

    /// <param name="team">Null: the caller's own; for an operator all.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<Page<SecretDetail>> ListSecretsAsync(string? team = null, CancellationToken cancel = default);

    /// <param name="name">As lists show it.</param>
    /// <param name="team">Null: the caller's own.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<SecretDetail> RemoveSecretAsync(string name, string? team = null, CancellationToken cancel = default);
}
