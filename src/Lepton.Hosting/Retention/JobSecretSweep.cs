using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Removes the job secrets that no job, schedule or service of any region names.</summary>
/// <param name="others">Gives what other regions claim. It is called only if something may be removed.</param>
internal sealed class JobSecretSweep(
    IRegionStore store, IRegionGateway gateway, RegionId self, Func<Task<FleetClaims>> others)
{
    /// <summary>A secret is set before the upload of its job's files, and so before any row names it.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromDays(1);

    public async Task Run(DateTimeOffset now, CancellationToken cancel)
    {
        var (vault, before) = (Address.Vault(self), now - s_fresh);
        if (await gateway.Ask(vault, new AskSecrets(0), cancel) is not SecretsKnown known) return;
        var old = known.Secrets.OrEmpty()
            .Where(one => one.Value is not null && one.ChangedAt < before && JobSecret.UserOf(one.Name) is not null)
            .ToList();
        if (old.Count == 0) return;

        var fleet = await others();
        if (fleet.Silent.Count > 0 || fleet.All.Any(claims => claims.Secrets is null)) return;
        var own = await NamedArtifacts.ClaimsOf(store, usesFilters: true, cancel);
        var unnamed = old.ExceptBy(fleet.All.Append(own).SelectMany(claims => claims.Secrets!), one => one.Id);

        // The removal is dated back, so it loses against a submit that sets the same secret meanwhile, in any region.
        var removal = new ShareSecrets([.. unnamed.Select(one => one with { ChangedAt = before, Value = null })], []);
        if (!removal.Secrets.IsEmpty) await gateway.Ask(vault, removal, cancel);
    }
}
