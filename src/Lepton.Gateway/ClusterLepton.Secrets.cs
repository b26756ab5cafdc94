using Lepton.Client.Cluster;
using Lepton.Client.Wire;
using Lepton.Gateway;
using Lepton.Model;

namespace Lepton.Client;

public sealed partial class ClusterLepton
{
    private const int LongestSecretName = 63;
    private const int LongestSecret = 32 * 1024;

    private static readonly TimeSpan s_ownKeyWithin = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_ownKeyPause = TimeSpan.FromMilliseconds(100);

    public async Task<SecretDetail> SetSecretAsync(NewSecret secret, CancellationToken cancel = default)
    {
        var (team, name) = (TeamFor(secret.Team), Checked(secret.Name));
        if (secret.Value.Length is 0 or > LongestSecret || secret.Value.Contains('\0', StringComparison.Ordinal))
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter, $"The value has {secret.Value.Length:N0} characters.", $"Maybe 1 to {LongestSecret:N0}, without the character NUL: it becomes a variable.");
        }

        var known = await VaultWithOwnKey(cancel);
        var changed = new Secret
        {
            Team = team,
            Name = name,
            ChangedAt = _time.GetUtcNow(),
            ChangedBy = _caller.Name,
            Value = SecretSeal.Seal(secret.Value, team, name, known.Readers),
        };
        await _asker.Ask<Ack>(Address.Vault(Self), new ShareSecrets([changed], []), cancel);
        return Of(changed);
    }

    public async Task<Page<SecretDetail>> ListSecretsAsync(string? team = null, CancellationToken cancel = default)
    {
        var only = team is null && _caller.IsOperator ? (TenantId?)null : TeamFor(team);
        var known = await _asker.Ask<SecretsKnown>(Address.Vault(Self), new AskSecrets(0), cancel);
        var shown = known.Secrets.Where(secret => secret.Value is not null && (only is null || secret.Team == only)).Select(Of).ToList();
        return new Page<SecretDetail> { Items = [.. shown], Total = shown.Count, Truncated = false };
    }

    public async Task<SecretDetail> RemoveSecretAsync(string name, string? team = null, CancellationToken cancel = default)
    {
        var of = TeamFor(team);
        var known = await _asker.Ask<SecretsKnown>(Address.Vault(Self), new AskSecrets(0), cancel);
        if (known.Secrets.FirstOrDefault(secret => secret.Team == of && secret.Name == name && secret.Value is not null) is not { } old)
        {
            throw LeptonException.Of(ProblemCodes.NotFound, $"Team {of} has no secret '{name}'.", "`lepton secret list` shows what there is.");
        }

        var removed = old with { ChangedAt = _time.GetUtcNow(), ChangedBy = _caller.Name, Value = null };
        await _asker.Ask<Ack>(Address.Vault(Self), new ShareSecrets([removed], []), cancel);
        return Of(removed);
    }

    /// <summary>A region names its key just after its first start. What is encrypted before, nobody can open.</summary>
    private async Task<SecretsKnown> VaultWithOwnKey(CancellationToken cancel)
    {
        var since = _time.GetTimestamp();
        while (true)
        {
            var known = await _asker.Ask<SecretsKnown>(Address.Vault(Self), new AskSecrets(0), cancel);
            if (known.Readers.Any(reader => reader.Region == Self)) return known;
            if (_time.GetElapsedTime(since) >= s_ownKeyWithin) throw MachineAsker.Unreachable(Self, "it is starting.");
            await Task.Delay(s_ownKeyPause, _time, cancel);
        }
    }

    /// <summary>A job that asks for secrets that its team has not would only fail on the node.</summary>
    private async Task RequireSecrets(JobSpec spec, CancellationToken cancel)
    {
        var asked = spec.Groups.SelectMany(group => group.Template.Secrets?.Values ?? []).Distinct(StringComparer.Ordinal).ToList();
        if (asked.Count == 0) return;
        var known = await _asker.Ask<SecretsKnown>(Address.Vault(Self), new AskSecrets(0), cancel);
        var there = known.Secrets.Where(secret => secret.Team == spec.Tenant && secret.Value is not null).Select(secret => secret.Name);
        if (asked.Except(there, StringComparer.Ordinal).ToList() is not { Count: > 0 } missing) return;
        throw LeptonException.Of(
            ProblemCodes.InvalidSpec,
            $"run.secrets: team {spec.Tenant} has no secret '{missing[0]}'{(missing.Count > 1 ? $", and {missing.Count - 1} more are missing" : "")}.",
            $"Set it first: lepton secret set {missing[0]}");
    }

    private TenantId TeamFor(string? team)
    {
        if (team is null || team == _caller.Team.Value) return _caller.Team;
        if (_caller.IsOperator) return KeyWishes.Team(team);
        throw LeptonException.Of(
            ProblemCodes.NotAllowed, $"'{_caller.Name}' belongs to team {_caller.Team}; this is about team {team}.", "Ask somebody of that team, or an operator.");
    }

    private static string Checked(string name) =>
        name.Length is > 0 and <= LongestSecretName && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            ? name
            : throw LeptonException.Of(ProblemCodes.BadParameter, $"name is '{name}'.", $"Maybe letters, digits and -_., at most {LongestSecretName}.");

    private static SecretDetail Of(Secret secret) => new()
    {
        Name = secret.Name,
        Team = secret.Team.Value,
        ChangedAt = secret.ChangedAt,
        ChangedBy = secret.ChangedBy,
    };
}
