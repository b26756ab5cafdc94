using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>Tells a service where its replicas are, whether they are ready, and when they must leave.</summary>
internal sealed class ReplicaReports(NodeId node, PriceBook prices)
{
    private uint _count;

    /// <param name="isReady">As the last heartbeat has it.</param>
    public void Tell(LiveGrant live, bool isReady, NodeRow row, Effects effects, string? probe = null)
    {
        if (live.Grant is not { Service: { } name, Tenant: { } team } grant) return;
        var isOver = live.End is not null;
        var serves = isReady && !isOver && grant.StopAsked is null;
        var state = (Ready: serves, Leave: row.Hold == NodeHold.Draining, isOver, Probe: isReady ? null : probe);
        if (live.ReplicaTold == state) return;
        live.ReplicaTold = state;
        var news = new ReplicaNews(grant.Attempt, node, (row.Epoch.Value << 32) | ++_count)
        {
            IsReady = state.Ready,
            MustLeave = state.Leave,
            IsOver = isOver,
            Probe = state.Probe,
            UsdMicrosPerHour = PriceOf(grant, row.Spec),
        };
        effects.Drop((_, sent) => sent is ReplicaNews earlier && earlier.Attempt == grant.Attempt);
        effects.Send(new ServiceId(team, name).In(node.Region), news, SendMode.Owed);
        effects.Save();
    }

    private long? PriceOf(Grant grant, NodeSpec? spec)
    {
        var book = grant.ChargedTo is { } key ? prices.OnNode(key.Model, key.IsSpot, key.Rent) : prices;
        var cores = book.Of(PriceBook.Cpu) * grant.Demand.MilliCpu / 1000;
        if (grant.Devices.IsDefaultOrEmpty) return cores;
        long? price = cores ?? 0;
        foreach (var held in grant.Devices)
        {
            var device = spec?.Devices.FirstOrDefault(device => device.Uuid == held.Uuid);
            // The price book knows whole devices only.
            price += device is { IsInstance: false }
                ? book.Of(device.Model) * held.ShareMilli / DeviceAsk.Whole
                : null;
        }

        return price;
    }
}
