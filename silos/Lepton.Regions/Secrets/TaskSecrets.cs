using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Regions.Secrets;

/// <summary>
/// Finds the secrets of a task that starts in this region. The task may come faster than the news of them, so what
/// this region lacks counts as gone only when the others say so too.
/// </summary>
internal sealed class TaskSecrets(SecretKeys keys, IRegionGateway gateway, RegionDirectory directory)
{
    /// <param name="owner">The region that the job was given to.</param>
    /// <returns>One for each name.</returns>
    public async Task<IReadOnlyList<FoundSecret>> Find(
        TenantId team, IReadOnlyList<string> names, RegionId owner, CancellationToken cancel)
    {
        if (await keys.Read(cancel) is not { } known) return Unread();
        var silent = new List<RegionId>();
        RegionId[][] rounds = [[owner], [.. directory.Regions.Select(r => r.Region).Where(r => r != owner)]];

        // Whoever sets a secret anew and then submits expects the new value: the owner is asked in any case.
        foreach (var round in rounds)
        {
            RegionId[] asked = [.. round.Where(region => region != directory.Self)];
            var heard = await Task.WhenAll(asked.Select(region => Learn(region, known.State, cancel)));
            silent.AddRange(asked.Where((_, i) => !heard[i]));
            if (asked.Length > 0) known = await keys.Read(cancel);
            if (known is null) return Unread();
            if (names.All(name => Of(known, team, name)?.Value?.HasKeyFor(keys.Reader) == true)) break;
        }

        return [.. names.Select(name => Judge(known, team, name, owner, silent))];

        FoundSecret[] Unread() =>
            [.. names.Select(_ => FoundSecret.NotYet($"Region {directory.Self} has not read its secrets yet."))];
    }

    private static Secret? Of(SecretsKnown known, TenantId team, string name) =>
        known.Secrets.FirstOrDefault(secret => secret.Team == team && secret.Name == name);

    private FoundSecret Judge(SecretsKnown known, TenantId team, string name, RegionId owner, List<RegionId> silent)
    {
        var secret = Of(known, team, name);
        if (secret is not null && keys.Open(secret) is { } value) return new FoundSecret(value, "", false);

        var self = directory.Self;
        var again = JobSecret.UserOf(name) is null
            ? $"Set it again: lepton secret set {name}"
            : "Submit the command again, and pass the token with -e.";
        var isRemoved = secret is { Value: null };
        if (isRemoved ? silent.Contains(owner) : silent.Count > 0)
        {
            return FoundSecret.NotYet(
                $"Region {self} lacks the secret '{name}', and has no answer from {string.Join(", ", silent)}.");
        }

        if (secret?.Value is not { } locked)
        {
            return FoundSecret.Never($"Team {team} has no secret '{name}' any more. {again}");
        }

        return known.Readers.FirstOrDefault(r => directory.Regions.Any(member => member.Region == r.Region)
            && r.Region != self && locked.HasKeyFor(r.Id)) is { } holder
            ? FoundSecret.NotYet($"Region {holder.Region} has not yet let {self} read the secret '{name}'.")
            : FoundSecret.Never($"The key that opens the secret '{name}' of team {team} is lost. {again}");
    }

    /// <returns>True: this region knows what that one does.</returns>
    private async Task<bool> Learn(RegionId region, ulong state, CancellationToken cancel)
    {
        if (await gateway.Ask(Address.Vault(region), new AskSecrets(state), cancel) is not SecretsKnown theirs)
        {
            return false;
        }

        if (theirs.Secrets.IsDefault) return true;
        var news = new ShareSecrets(theirs.Secrets, theirs.Readers) { IsHearsay = true };
        return await gateway.Ask(Address.Vault(directory.Self), news, cancel) is Ack;
    }
}

/// <summary>The value of a secret, or why there is none.</summary>
internal sealed class FoundSecret(string? value, string whyNot, bool mayComeLater)
{
    public string? Value => value;

    public string WhyNot => whyNot;

    public bool MayComeLater => mayComeLater;

    public static FoundSecret NotYet(string why) => new(null, why, true);

    public static FoundSecret Never(string why) => new(null, why, false);
}
