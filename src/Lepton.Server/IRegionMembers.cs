using Lepton.Client.Wire;

namespace Lepton.Server;

/// <summary>Lets machines into the region that answers, and ends them.</summary>
public interface IRegionMembers
{
    /// <param name="kind">node, region, witness or bridge.</param>
    /// <param name="name">Only this machine, in the place of one that had the name before; null: any new one.</param>
    /// <param name="life">How long the invitation is open.</param>
    /// <exception cref="LeptonException">It is not for this region to invite it.</exception>
    InvitationDetail Invite(string kind, string? name, TimeSpan life);

    /// <summary>Returns the command that installs Lepton and joins by a node's invitation, if there is one.</summary>
    Task<string?> InstallCommand(string invitation) => Task.FromResult<string?>(null);

    /// <summary>False: no such node has joined.</summary>
    bool Remove(string node);

    /// <summary>Whether such a node has joined.</summary>
    bool Has(string node) => true;

    /// <summary>The Kubernetes cluster whose bridge admits a node of this name; null: none does.</summary>
    string? ClusterOf(string node) => null;

    /// <summary>Removes the bridge of a cluster and all its nodes. False: no such cluster has joined.</summary>
    /// <exception cref="LeptonException">It cannot be removed now.</exception>
    Task<bool> RemoveCluster(string cluster) => Task.FromResult(false);

    /// <summary>Takes the certificates of a region back. False: no such region has joined.</summary>
    /// <exception cref="LeptonException">It is not for this region to remove it.</exception>
    bool RemoveRegion(string region) => false;

    /// <exception cref="LeptonException">It is not for this region to remove it.</exception>
    void RequireRemovable(string region)
    {
    }

    /// <summary>Takes over the audit log of a region that leaves. Returns a warning if entries may be lost.</summary>
    /// <param name="region">The region that leaves.</param>
    /// <param name="read">Reads its log; null: the region is known to be lost.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<string?> KeepAudit(string region, Func<AuditFilter, Task<Page<AuditEntry>>>? read, CancellationToken cancel) =>
        Task.FromResult<string?>(null);

    /// <summary>Returns the time at which each former region was removed.</summary>
    IReadOnlyDictionary<string, DateTimeOffset> RemovedRegions() => new Dictionary<string, DateTimeOffset>();

    /// <summary>Finds out whether this region may invite and remove regions now. It is called before either.</summary>
    Task PrepareFleetChange(CancellationToken cancel) => Task.CompletedTask;
}
