using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>A task or a whole gang, as estimates see it.</summary>
/// <param name="Done">For a gang, what its first member has achieved.</param>
internal readonly record struct Workload(RunTimeKey Key, TaskTemplate Template, WorkDone Done)
{
    public const string NoDevice = "cpu";

    /// <summary>Whether each member adds a batch to a step, so that a step is more work in a larger gang.</summary>
    public bool HasBatchPerMember => Template.IsElasticGang && Template.Speed is not { HasGlobalBatch: true };

    /// <summary>The width of one member, by the first choice of devices.</summary>
    public double MemberWidth => Template.Demand.DeviceAsks() is [var ask, ..] ? WidthOf(ask) : 1;

    /// <summary>The smallest number of members; 1 for a task.</summary>
    public int LeastMembers => Math.Max(1, Template.GangLeast);

    public static double WidthOf(DeviceAsk ask) => (double)ask.Count * ask.ShareMilli / DeviceAsk.Whole;

    /// <summary>The allocation on a model, for callers that do not know the nodes.</summary>
    public Allocation On(string model) => new(model, Done.On?.Nodes ?? 1, Done.On?.Width ?? MemberWidth * LeastMembers);
}
