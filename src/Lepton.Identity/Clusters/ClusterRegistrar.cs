using System.Collections.Immutable;

namespace Lepton.Identity;

/// <summary>The part of a region's register that belongs to Kubernetes clusters.</summary>
/// <param name="ended">Told of each machine that was removed.</param>
internal sealed class ClusterRegistrar(
    RegionIdentity region, Register register, TimeProvider time, Action<MachineName> ended)
{
    private static readonly TimeSpan s_admissionLife = TimeSpan.FromMinutes(10);

    private volatile Tuple<RegisterState, ImmutableArray<string>>? _joined;

    /// <summary>The names of the clusters whose bridges have joined.</summary>
    public ImmutableArray<string> Joined
    {
        get
        {
            var state = register.State;
            if (_joined is { } known && ReferenceEquals(known.Item1, state)) return known.Item2;
            var bridges = state.Names().Where(name => name.Role == MachineRole.Bridge).Select(name => name.Node!);
            return (_joined = new(state, [.. bridges.Order(StringComparer.Ordinal)])).Item2;
        }
    }

    private string Self => region.Options.Name.Region;

    private string Fingerprint => Fingerprints.Of(region.Papers.Now.Roots[0]);

    /// <exception cref="IdentityRefusedException">The node is not under the prefix of this cluster.</exception>
    public static void RequireOwn(string cluster, string? node)
    {
        if (node is not null && ClusterNames.ClusterOf(node) == cluster) return;
        throw new IdentityRefusedException(
            $"The bridge of {cluster} may not speak for '{node}'.", $"The names of its nodes begin with '{cluster}--'.");
    }

    /// <summary>The nodes of a cluster that have joined.</summary>
    public IEnumerable<string> NodesOf(string cluster) => register.State.NodesOf(cluster);

    /// <summary>Null: the region has no token for this cluster.</summary>
    public string? ProofFor(string cluster) => region.Options.ClusterTokens.TryGetValue(cluster, out var token)
        ? ClusterToken.Proof(token, Self, Fingerprint)
        : null;

    /// <summary>
    /// Invites one node of a cluster in the place of whoever had its name, unless its key still counts.
    /// </summary>
    /// <exception cref="IdentityRefusedException">The node is not under the prefix of this cluster.</exception>
    public Invitation? Admit(string cluster, string node, string? key)
    {
        RequireOwn(cluster, node);
        if (key is not null && register.Judge(new MachineName(MachineRole.Node, Self, node), key) is null) return null;
        var (now, secret) = (time.GetUtcNow(), Invitation.NewSecret());
        var invited = new Invited(Invitation.HashOf(secret), MachineRole.Node, node, now + s_admissionLife);

        // An agent that cannot reach the region asks again and again, and must not use up the open invitations.
        register.Change(state => Without(state, name => name == node).Invite(invited, now));
        return new Invitation(region.Options.Address, Self, MachineRole.Node, node, secret, Fingerprint);
    }

    /// <summary>Ends the identities of these nodes, and their open invitations, in one write.</summary>
    public void RemoveNodes(IEnumerable<string> nodes) =>
        Remove([.. nodes.Select(node => new MachineName(MachineRole.Node, Self, node))], null);

    /// <exception cref="IdentityRefusedException">Its bridge would join again at once.</exception>
    public void RequireRemovable(string cluster)
    {
        if (!region.Options.ClusterTokens.ContainsKey(cluster)) return;
        throw new IdentityRefusedException(
            $"{Self} was started with a token for {cluster}, so its bridge would join again.",
            "Start the region without --cluster-token first.");
    }

    /// <summary>Ends the identities of a cluster's bridge and of all its nodes.</summary>
    public void Remove(string cluster) => Remove(
        [
            new MachineName(MachineRole.Bridge, Self, cluster),
            .. NodesOf(cluster).Select(node => new MachineName(MachineRole.Node, Self, node)),
        ],
        cluster);

    /// <summary>Opens an invitation for a bridge that shows the token of its cluster.</summary>
    public RegisterState WithToken(RegisterState state, MachineName name, string secret)
    {
        if (name.Role != MachineRole.Bridge || !region.Options.ClusterTokens.TryGetValue(name.Node!, out var token)
            || !ClusterToken.AreEqual(token, secret)) return state;
        var (now, hash) = (time.GetUtcNow(), Invitation.HashOf(secret));
        var others = state with { Invitations = state.Invitations.RemoveAll(open => open.SecretHash == hash) };
        return others.Invite(Invited.Of(hash, name.Role, name.Node, now + s_admissionLife), now);
    }

    private static RegisterState Without(RegisterState state, Func<string, bool> isMeant) =>
        state with { Invitations = state.Invitations.RemoveAll(open => open.Name is { } name && isMeant(name)) };

    private void Remove(List<MachineName> machines, string? cluster)
    {
        if (machines.Count == 0) return;
        var hosts = machines.Select(machine => machine.HostName).ToHashSet();
        var names = machines.Select(machine => Invited.Of("", machine.Role, machine.Node, default).Name).ToHashSet();
        register.Change(state =>
            Without(
                state, name => names.Contains(name) || (cluster is not null && ClusterNames.ClusterOf(name) == cluster))
                with { Members = state.Members.RemoveAll(member => hosts.Contains(member.HostName)) });
        machines.ForEach(ended);
    }
}
