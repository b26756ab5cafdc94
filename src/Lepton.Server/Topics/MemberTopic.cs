using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Invites machines to the fleet, and removes them.</summary>
internal sealed class MemberTopic(
    Caller caller,
    RegionDirectory directory,
    MachineAsker asker,
    NodeTopic nodeTopic,
    AuditTopic audit,
    IRegionMembers? members)
{
    private static readonly string[] s_kinds = ["node", "region", "witness", "bridge"];

    private static readonly TimeSpan s_shortestInvitation = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_longestInvitation = TimeSpan.FromDays(7);

    public async Task<InvitationDetail> InviteAsync(InvitationRequest request, CancellationToken cancel)
    {
        if (!s_kinds.Contains(request.Kind))
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter, $"kind is '{request.Kind}'.", $"Use one of {string.Join(", ", s_kinds)}.");
        }

        var life = request.Life ?? InvitationRequest.UsualLife;
        if (life < s_shortestInvitation || life > s_longestInvitation)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"An invitation cannot be valid for {life.TotalSeconds:0} s.",
                "Choose a time from 1 minute to 7 days.");
        }

        var registrar = MembersOf(request.Region ?? directory.Self.Value, "invites");
        if (request.Kind is "region" or "witness") await registrar.PrepareFleetChange(cancel);
        var made = registrar.Invite(request.Kind, request.Name, life);
        return made with { InstallCommand = await registrar.InstallCommand(made.Invitation) };
    }

    public async Task<NodeRemoved> RemoveNodeAsync(string id, bool isForced, CancellationToken cancel)
    {
        var node = RegionLookup.ParseNode(id);
        RequireOwn(node.Region.Value, "removes");
        var hasJoined = members?.Has(node.Name) == true;
        var row = await RowOf(node, cancel);
        if (members?.ClusterOf(node.Name) is { } cluster && row?.Phase is not NodePhase.Lost)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"{node} belongs to the cluster {cluster}, whose bridge would admit it again.",
                $"Remove it from the cluster, or keep work off it: lepton node drain {node}.");
        }

        if (!hasJoined && row?.Phase is not NodePhase.Lost && row?.Hold is not NodeHold.Removed)
        {
            throw row is null
                ? LeptonException.Of(ProblemCodes.NotFound, $"There is no node {node}.", "`lepton nodes` shows all.")
                : LeptonException.Of(
                    ProblemCodes.Conflict,
                    $"{node} runs on the machine of its region and has no certificate to revoke.",
                    "Stop its agent, and remove it when it is lost.");
        }

        if (!isForced && row?.OnlyCopies is { } why)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"{node} was not removed. {why}",
                $"Drain it and try again later. To discard the files: lepton node remove {node} --force");
        }

        if (row is not null) await nodeTopic.Hold(node, NodeHold.Removed, null, cancel);
        if (hasJoined) members!.Remove(node.Name);
        return new NodeRemoved { Id = node.ToString() };
    }

    public async Task<ClusterRemoved> RemoveClusterAsync(string name) =>
        await MembersOf(directory.Self.Value, "removes").RemoveCluster(name)
            ? new ClusterRemoved { Name = name }
            : throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"No cluster has joined {directory.Self} as '{name}'.",
                "`lepton clusters` shows all. Ask the region that it has joined (--server).");

    public async Task<RegionRemoved> RemoveRegionAsync(string region, bool isForced, CancellationToken cancel)
    {
        var isWitness = directory.Witnesses.Any(witness => witness.Region.Value == region);
        var id = isWitness ? new RegionId(region) : directory.RegionNamed(region);
        var registrar = MembersOf(directory.Self.Value, "removes");
        await registrar.PrepareFleetChange(cancel);
        registrar.RequireRemovable(id.Value);
        if (!isForced && !isWitness) await new RemovalCheck(directory, asker).Require(id, cancel);
        var warning = isWitness
            ? null
            : await registrar.KeepAudit(id.Value, filter => audit.ListAuditAsync(filter, cancel), cancel);
        return registrar.RemoveRegion(id.Value)
            ? new RegionRemoved { Region = id.Value, Warnings = warning is null ? null : [warning] }
            : throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"No region has joined as {id}.",
                "Take its entry out of `fleet` in the files of the others.");
    }

    /// <summary>Returns null for a node that has never reported.</summary>
    private async Task<NodeRow?> RowOf(NodeId node, CancellationToken cancel)
    {
        try
        {
            return (await asker.Ask<NodeDescription>(Address.Of(node), new DescribeNode(node), cancel)).Row;
        }
        catch (LeptonException unknown) when (unknown.Code == ProblemCodes.NotFound)
        {
            return null;
        }
    }

    /// <summary>Only the region itself decides about its machines, and only for operators.</summary>
    private IRegionMembers MembersOf(string region, string does)
    {
        RequireOwn(region, does);
        return members ?? throw LeptonException.Of(
            ProblemCodes.Conflict,
            $"{directory.Self} is reached on its own machine only.",
            "To take in other machines give it an https address in `fleet` of its region file.");
    }

    private void RequireOwn(string region, string does)
    {
        var id = directory.RegionNamed(region);
        if (!caller.IsOperator)
        {
            throw LeptonException.Of(
                ProblemCodes.NotAllowed,
                $"{caller.Name} may not decide which machines belong to {id}.",
                "Ask an operator.");
        }

        if (id != directory.Self)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"{id} {does} its machines itself; {directory.Self} was asked.",
                $"Run the command on the machine of {id}.");
        }
    }
}
