using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Regions.Releases;
using Lepton.Regions.SignIn;
using Lepton.Server;
using Orleans.Runtime;

namespace Lepton.Regions;

/// <summary>The registrar as the API asks it.</summary>
internal sealed class RegionMembers(
    Registrar registrar,
    RegionIdentity identity,
    JobHolders holders,
    ClusterDesk clusters,
    NodeInstaller installer,
    AuditCopies? audit) : IRegionMembers
{
    public InvitationDetail Invite(string kind, string? name, TimeSpan life)
    {
        try
        {
            var (invitation, until) = registrar.Invite(Enum.Parse<MachineRole>(kind, ignoreCase: true), name, life);
            return new InvitationDetail { Invitation = invitation.ToString(), Kind = kind, Region = invitation.Region, Name = name, Until = until };
        }
        catch (IdentityRefusedException refused)
        {
            throw LeptonException.Of(ProblemCodes.Conflict, refused.Message, refused.Hint);
        }
    }

    public async Task<string?> InstallCommand(string invitation) =>
        Invitation.Parse(invitation) is { Role: MachineRole.Node } node ? await installer.Command(node) : null;

    public bool Remove(string node) => registrar.Remove(node);

    public bool Has(string node) => registrar.Has(node);

    public string? ClusterOf(string node) =>
        ClusterNames.ClusterOf(node) is { } cluster && registrar.Clusters.Joined.Contains(cluster) ? cluster : null;

    public async Task<bool> RemoveCluster(string cluster)
    {
        try
        {
            return await clusters.Remove(cluster);
        }
        catch (IdentityRefusedException refused)
        {
            throw LeptonException.Of(ProblemCodes.Conflict, refused.Message, refused.Hint);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException or OrleansException)
        {
            throw LeptonException.Of(ProblemCodes.RegionUnreachable, failure.Message, "Try again.", inner: failure);
        }
    }

    public bool RemoveRegion(string region) => Asked(() => registrar.RemoveRegion(region));

    public void RequireRemovable(string region) => Asked(() =>
    {
        registrar.RequireRemovable(region);
        return true;
    });

    public async Task<string?> KeepAudit(
        string region, Func<AuditFilter, Task<Page<AuditEntry>>>? read, CancellationToken cancel)
    {
        if (audit is null) return null;
        var isWhole = read is not null;
        try
        {
            try
            {
                if (read is not null) await audit.Copy(region, read, cancel);
            }
            catch (LeptonException)
            {
                isWhole = false;
            }

            var newest = await audit.Adopt(region, cancel);
            return isWhole ? null
                : newest is null ? $"{region} does not answer, and there is no copy of its audit log."
                : $"{region} does not answer. Its audit log is kept up to the entry of {newest:u}.";
        }
        catch (StoreUnavailableException failure)
        {
            var why = $"The audit log of {region} cannot be stored: {failure.Message}";
            throw LeptonException.Of(ProblemCodes.StoreUnavailable, why, "Try again.", inner: failure);
        }
    }

    public IReadOnlyDictionary<string, DateTimeOffset> RemovedRegions() =>
        identity.Fleet.Now.RemovedAt ?? new Dictionary<string, DateTimeOffset>();

    public Task PrepareFleetChange(CancellationToken cancel) => holders.TellRegistrar(cancel);

    private static bool Asked(Func<bool> ask)
    {
        try
        {
            return ask();
        }
        catch (IdentityRefusedException refused)
        {
            throw LeptonException.Of(ProblemCodes.Conflict, refused.Message, refused.Hint);
        }
    }
}
