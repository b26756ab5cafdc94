using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Removes the job secrets that no schedule, service or recent job of any region names.</summary>
internal sealed class JobSecretSweep(
    IRegionStore store, IRegionGateway gateway, RegionId self, RetentionOptions options, PeerClaims? peers)
{
    /// <summary>A secret is set before the upload of its job's files, and so before any row names it.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromDays(1);

    /// <summary>Returns the most rows that one region has read for it.</summary>
    public async Task<long> Run(DateTimeOffset now, CancellationToken cancel)
    {
        var (vault, before) = (Address.Vault(self), now - s_fresh);
        if (await gateway.Ask(vault, new AskSecrets(0), cancel) is not SecretsKnown known) return 0;
        var named = new HashSet<string>(StringComparer.Ordinal);
        var old = known.Secrets.OrEmpty()
            .Where(one => one.Value is not null && one.ChangedAt < before && JobSecret.UserOf(one.Name) is not null)
            .ToList();
        if (old.Count == 0) return 0;

        var answers = peers is null ? PeerAnswers.None : await peers.Ask(HashPrefixes.None, Take, cancel);
        if (answers.Silent.Count > 0) return answers.Rows;
        var own = new RowClaims(store, cancel) { SecretsSince = now - options.Bookkeeping };
        await foreach (var claim in own.About(HashPrefixes.None, cancel)) await Take(claim);
        var unnamed = old.ExceptBy(named, one => one.Id);

        // The removal is dated back, so it loses against a submit that sets the same secret meanwhile, in any region.
        var removal = new ShareSecrets([.. unnamed.Select(one => one with { ChangedAt = before, Value = null })], []);
        if (!removal.Secrets.IsEmpty) await gateway.Ask(vault, removal, cancel);
        return Math.Max(answers.Rows, own.Rows);

        ValueTask Take(FileClaim claim)
        {
            named.Add(claim.Name);
            return default;
        }
    }
}
