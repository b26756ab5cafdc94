using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Models;

/// <summary>Regions with several models. An H100 is 3.1 times as fast as a T4, and 8 times as expensive.</summary>
internal static class ModelRegions
{
    public const int Long = 1_000_000;

    public static readonly PriceBook Prices =
        new("", [new("H100", 4_000_000, null), new("A100", 2_000_000, null), new("T4", 500_000, null)]);

    public static readonly RegionSettings Settings = Some.Settings() with { Prices = Prices };

    public static RegionSettings Ordered(QueueOrder order) =>
        Settings with { Queues = [new() { Name = "default", Order = order }] };

    public static Training Job(long steps = Long, int members = 1) => new("train", steps, members)
    {
        Rate = (model, _) => model switch { "H100" => 31, "A100" => 30, _ => 10 },
        Change = template => template with { CheckpointEvery = null, Speed = new() { Steps = steps } },
        Saves = false,
    };

    public static Training With(this Training job, Func<TaskTemplate, TaskTemplate> change) =>
        job with { Change = template => change(job.Change(template)) };

    public static Training On(this Training job, params string[] models) => job.With(template =>
        template with { Demand = template.Demand with { Asks = [new() { Models = [.. models] }] } });

    public static Training ByCost(this Training job) =>
        job.With(template => template with { Speed = template.Speed! with { OptimizesCost = true } });

    public static Training Mixing(this Training job) =>
        job.With(template => template with { Speed = template.Speed! with { MixesModels = true } });

    /// <summary>Completes one run on each model.</summary>
    public static TrainingRegion Taught(this TrainingRegion region, params string[] models)
    {
        foreach (var model in models) region.Submit(Job(600).On(model));
        region.Run(70);
        return region;
    }

    /// <summary>The node of each member, sorted.</summary>
    public static string Nodes(this Training job) =>
        string.Join(' ', job.Orders.Select(order => order.Node!.Value.Name).Order(StringComparer.Ordinal));

    public static string Why(this TrainingRegion region, Training job) =>
        region.Region.Explain(new TaskId(job.Id, 0)).Evidence;

    /// <summary>Lets the other region report free devices.</summary>
    public static void HearOfWest(this TrainingRegion region, params (string Model, int Gpus)[] free) =>
        region.Region.Ask(new RegionBeat(RegionHarness.Summary(Some.West) with
        {
            Prices = Prices,
            Abilities = JobNeeds.All,
            NodeAbilities = region.Region.View().Summary.NodeAbilities,
            Devices = [.. free.Select(one => region.Region.View().Summary.Devices[0] with
            {
                Model = one.Model, Total = one.Gpus, FreeMilli = one.Gpus * 1000, MostFreeOnNode = one.Gpus,
            })],
        }));
}
