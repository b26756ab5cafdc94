using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Local.Demo;

/// <summary>The nodes and settings of the demo: 40 emulated GPUs in three regions, shared by three teams.</summary>
internal static class DemoFleet
{
    public const string East = "us-east", West = "eu-west", South = "ap-south";
    public const string Vision = "vision", Nlp = "nlp", Speech = "speech";
    public const string Description = $"8 emulated H100, or 4 emulated L4 in {South}";

    private const string Cohort = "lab";

    /// <summary>Its state lies apart, so that its jobs and costs do not mix with those of the user's fleet.</summary>
    public static LocalOptions Of(LocalOptions options) => options with
    {
        IsDemo = true,
        Home = Path.Combine(options.Home, "demo"),
        Regions = [East, West, South],
        Nodes = 2,
        Cpus = 16,
        Devices = Agents.NodeOffer.NoDevices,
        RunSample = false,
    };

    public static string DevicesOf(RegionId region) => region.Value == South ? "emulated:4xL4" : "emulated:8xH100";

    /// <summary>The times are short, so that all of it happens within four minutes.</summary>
    public static RegionConfiguration Configure(RegionConfiguration region) => region with
    {
        Queues =
        [
            new() { Name = Cohort },
            new() { Name = QueueSettings.DefaultName, Parent = Cohort },
            Queue(Vision, 16), Queue(Nlp, 16), Queue(Speech, 8),
        ],
        Planning = region.Planning with { MinimumRun = TimeSpan.FromSeconds(20) },
        Rebalancing = region.Rebalancing with
        {
            Mode = "automatic",
            Every = TimeSpan.FromSeconds(15),
            Margin = 1,
            Threshold = TimeSpan.Zero,
            MovesPerHour = 1000,
        },
    };

    private static QueueEntry Queue(string team, int gpus) =>
        new() { Name = team, Parent = Cohort, Quotas = [new("gpu", 0) { Fleet = gpus }] };
}
