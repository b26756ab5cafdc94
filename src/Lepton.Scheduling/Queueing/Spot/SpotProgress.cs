using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>What a region knows of a job whose tasks take spot as far as a deadline lets them.</summary>
internal sealed class SpotProgress
{
    private readonly Dictionary<int, TimeSpan> _kept = [];

    /// <summary>The newest decision for each group, by the index of its first task.</summary>
    public Dictionary<int, SpotStance> Stances { get; } = [];

    /// <summary>Null: no task of the job both allows spot and has a deadline to meet.</summary>
    public static SpotProgress? Of(JobSpec spec) =>
        spec.Groups.Any(static group => group.Template.Spot == SpotChoice.Allow)
        && spec.Groups.Any(static group => group.Template.Deadline is not null)
            ? new SpotProgress()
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
