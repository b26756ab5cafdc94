using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>What a region knows of a job whose deadline chooses the machines of its tasks.</summary>
internal sealed class SpotProgress(JobSpec spec)
{
    private readonly Dictionary<int, TimeSpan> _kept = [];

    /// <summary>The newest decision for each group, by the index of its first task.</summary>
    public Dictionary<int, SpotStance> Stances { get; } = [];

    public Dictionary<OrderId, SpotOrder> Orders { get; } = [];

    /// <summary>The offers that are not asked for until a time, and whether their region refuses the job.</summary>
    public Dictionary<RegionOffer, (DateTimeOffset Until, bool IsRefused)> Pauses { get; } = [];

    /// <summary>Null: the job has no quote.</summary>
    public RentMeter? Meter { get; } = spec.Quote is null ? null : new(spec.Groups.Length);

    /// <summary>When other regions were last asked for spot nodes outside of pools.</summary>
    public DateTimeOffset AskedForNodesAt { get; set; }

    /// <summary>Null: the job has no quote, and no task that allows spot and has a deadline to meet.</summary>
    public static SpotProgress? Of(JobSpec spec) => spec.Quote is not null
        || (spec.Groups.Any(static group => group.Template.Spot == SpotChoice.Allow)
            && spec.Groups.Any(static group => group.Template.Due is not null))
            ? new SpotProgress(spec)
            : null;

    /// <summary>The longest time that a restart of one of its tasks spends on the checkpoint.</summary>
    public TimeSpan TransferTime { get; private set; }

    public void Hear(CheckpointProfile? checkpoint)
    {
        if (checkpoint?.RestartTime > TransferTime) TransferTime = checkpoint.RestartTime;
    }

    /// <summary>Takes in <see cref="TaskRow.KeptRun"/>.</summary>
    public void Hear(int index, TimeSpan kept) => _kept[index] = kept;

    public TimeSpan KeptOf(int index) => _kept.GetValueOrDefault(index);
}
