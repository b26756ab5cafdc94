using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What the placed tasks of a job hold together, and where.</summary>
[GenerateSerializer, Immutable, Alias("JobPlacement")]
internal sealed record JobPlacement(
    [property: Id(0)] double Devices,
    [property: Id(1)] ImmutableArray<string> Models,
    [property: Id(2)] ImmutableArray<RegionId> Regions)
{
    /// <summary>What the largest task or gang of a job requests; null if the job needs no device.</summary>
    public static JobPlacement? RequestOf(JobSpec job) =>
        job.Groups.Select(RequestOf).Where(one => one.Devices > 0).MaxBy(one => one.Devices);

    private static JobPlacement RequestOf(TaskGroup group)
    {
        var members = Enumerable.Range(group.First, Math.Clamp(group.Template.GangSize, 1, group.Count))
            .Select(index => group.TemplateOf(index).Demand.DeviceAsks()).Where(asks => asks.Length > 0).ToList();
        return new(
            members.Sum(asks => (double)asks[0].Count * asks[0].ShareMilli / DeviceAsk.Whole),
            [.. members.SelectMany(asks => asks).SelectMany(ask => ask.Models.OrEmpty()).Distinct()],
            []);
    }
}

/// <summary>The part of a hold on one node.</summary>
/// <param name="Start">When its owner is expected to start; null if that is unknown.</param>
[GenerateSerializer, Immutable, Alias("HoldView")]
internal sealed record HoldView(
    [property: Id(0)] TaskId Owner,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] double Devices,
    [property: Id(3)] DateTimeOffset? Start);
