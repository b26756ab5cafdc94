using Lepton.Model;
using Lepton.Scheduling.Sweeps;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>What a job remembers of a group's tasks beyond their marks: usage, scores and results.</summary>
/// <param name="isRead">A later step reads the results of these tasks.</param>
internal sealed class GroupOutcomes(TaskGroup group, bool isRead)
{
    private readonly Dictionary<int, TaskResult>? _results = isRead ? [] : null;
    private HashSet<int>? _stoppedEarly;

    /// <summary>Null: the group has no early stopping.</summary>
    public SuccessiveHalving? Halving { get; } = group.Template.EarlyStopping is { } rule ? new(rule) : null;

    public PeakUsage? Peak { get; private set; }

    public int StoppedEarly => _stoppedEarly?.Count ?? 0;

    public bool IsRead => isRead;

    /// <summary>A repeat changes nothing.</summary>
    public void Take(TaskEnded ended)
    {
        var index = ended.Task.Index;
        Peak = PeakUsage.Max(Peak, ended.Peak);
        Halving?.Record(index, ended.Rungs);
        if (ended.StoppedEarly) (_stoppedEarly ??= []).Add(index);
        _results?[index] = new(ended.Phase, ended.StoppedEarly, group.ParametersOf(index), ended.Metrics.OrEmpty());
    }

    /// <summary>Takes in the result of a task that an earlier job has run.</summary>
    public void TakeOver(int index, TaskResult? result)
    {
        if (result is null) return;
        if (result.StoppedEarly) (_stoppedEarly ??= []).Add(index);
        _results?[index] = result;
    }

    /// <summary>A task that never reported was cancelled in the queue.</summary>
    public TaskResult ResultOf(int index) =>
        _results!.GetValueOrDefault(index) ?? new(TaskPhase.Cancelled, false, group.ParametersOf(index), []);
}
