using Lepton.Model;

namespace Lepton.Simulation.Training;

/// <summary>Runs the product's machines of one region for months.</summary>
/// <remarks>
/// A month of heartbeats would take too long, so a healthy node has a lease of years and its agent reports only
/// changes. A node that goes down continues with the default lease, and is declared lost after the real time.
/// </remarks>
internal sealed class QuietRegion : QuietFleet
{
    public static readonly RegionId Id = new("us-east");

    private static readonly RegionSettings s_default = new() { Region = Id, Fleet = [Id], InboxLimit = int.MaxValue };

    private static readonly RegionSettings s_quiet =
        s_default with { HeartbeatEvery = TimeSpan.FromDays(1000), NodeLease = TimeSpan.FromDays(10_000) };

    /// <summary>Restarts the machine of a node from its row, with the long or the default lease.</summary>
    public void Restart(NodeId node, bool isQuiet) => Restart(Address.Of(node), isQuiet ? s_quiet : s_default);

    protected override RegionSettings SettingsOf(Address address) =>
        address.Kind == ActorKind.Node ? s_quiet : s_default;
}
