using System.Text.RegularExpressions;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Sets, lists and removes the secrets of teams.</summary>
internal sealed class SecretTopic(
    Caller caller, RegionDirectory directory, TimeProvider time, MachineAsker asker, Dependents dependents)
{
    /// <summary>Matches the start of a job secret's name, which the client chooses.</summary>
    public const string JobDigest = NewSecret.JobPrefix + "[0-9a-f]{32}";

    private const int LongestSecretName = 63;
    private const int LongestSecret = 32 * 1024;

    private static readonly TimeSpan s_ownKeyWithin = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_ownKeyPause = TimeSpan.FromMilliseconds(100);

    public async Task<SecretDetail> SetSecretAsync(NewSecret secret, CancellationToken cancel)
    {
        var team = TeamFor(secret.Team);
        var name = Regex.IsMatch(secret.Name, $@"\A{JobDigest}\z")
            ? $"{secret.Name}:{caller.Name}"
            : Checked(secret.Name);
        if (secret.Value.Length is 0 or > LongestSecret || secret.Value.Contains('\0', StringComparison.Ordinal))
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"The value has {secret.Value.Length:N0} characters.",
                $"Use 1 to {LongestSecret:N0} characters and no NUL: the value becomes an environment variable.");
        }

        var known = await VaultWithOwnKey(cancel);
        var changed = new Secret
        {
            Team = team,
            Name = name,
            ChangedAt = time.GetUtcNow(),
            ChangedBy = caller.Name,
            Value = SecretSeal.Seal(secret.Value, team, name, known.Readers),
        };
        await asker.Ask<Ack>(Address.Vault(directory.Self), new ShareSecrets([changed], []), cancel);
        return Of(changed);
    }

    public async Task<Page<SecretDetail>> ListSecretsAsync(string? team, CancellationToken cancel)
    {
        var only = team is null && caller.IsOperator ? (TenantId?)null : TeamFor(team);
        var known = await asker.Ask<SecretsKnown>(Address.Vault(directory.Self), new AskSecrets(0), cancel);
        var shown = known.Secrets.Where(secret => secret.Value is not null && (only is null || secret.Team == only))
            .Where(secret => JobSecret.UserOf(secret.Name) is null)
            .Select(Of)
            .ToList();
        return new Page<SecretDetail> { Items = [.. shown], Total = shown.Count, Truncated = false };
    }

    public async Task<SecretDetail> RemoveSecretAsync(string name, string? team, CancellationToken cancel)
    {
        var of = TeamFor(team);
        var known = await asker.Ask<SecretsKnown>(Address.Vault(directory.Self), new AskSecrets(0), cancel);
        var old = known.Secrets.FirstOrDefault(one => one.Team == of && one.Name == name && one.Value is not null);
        if (old is null)
        {
            throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"Team {of} has no secret '{name}'.",
                "`lepton secret list` shows what there is.");
        }

        if (JobSecret.UserOf(name) is { } user && user != caller.Name && !caller.IsOperator)
        {
            throw LeptonException.Of(
                ProblemCodes.NotAllowed, $"The secret '{name}' belongs to {user}.", $"Ask {user} or an operator.");
        }

        var removed = old with { ChangedAt = time.GetUtcNow(), ChangedBy = caller.Name, Value = null };
        await asker.Ask<Ack>(Address.Vault(directory.Self), new ShareSecrets([removed], []), cancel);
        return Of(removed) with { Warnings = await dependents.OfSecret(of, name) is [_, ..] some ? some : null };
    }

    /// <summary>
    /// Waits until this region has published its key, just after its first start. The region could not decrypt a secret
    /// that was set earlier.
    /// </summary>
    private async Task<SecretsKnown> VaultWithOwnKey(CancellationToken cancel)
    {
        var since = time.GetTimestamp();
        while (true)
        {
            var known = await asker.Ask<SecretsKnown>(Address.Vault(directory.Self), new AskSecrets(0), cancel);
            if (known.Readers.Any(reader => reader.Region == directory.Self)) return known;
            if (time.GetElapsedTime(since) >= s_ownKeyWithin)
            {
                throw MachineAsker.Unreachable(directory.Self, "it is starting.");
            }

            await Task.Delay(s_ownKeyPause, time, cancel);
        }
    }

    private TenantId TeamFor(string? team) => TeamChoice.Of(caller, team);

    private static string Checked(string name) =>
        name.Length is > 0 and <= LongestSecretName
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            ? name
            : throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"name is '{name}'.",
                $"Use letters, digits and -_., at most {LongestSecretName}.");

    private static SecretDetail Of(Secret secret) => new()
    {
        Name = secret.Name,
        Team = secret.Team.Value,
        ChangedAt = secret.ChangedAt,
        ChangedBy = secret.ChangedBy,
    };
}
