using Lepton.Model;

namespace Lepton.Scheduling.Queueing;

/// <summary>What a job with a budget has cost, by the records of its tasks and the attempts that run.</summary>
internal sealed class JobSpending(JobBudget budget)
{
    private readonly Dictionary<int, double> _ofTask = [];
    private double _ended;

    public JobBudget Budget => budget;

    /// <summary>The cost of the running attempts, as of the last look.</summary>
    public double Running { get; set; }

    public double UsdMicros => _ended + Running;

    /// <summary>It stays so, also if the attempts turn out to have cost a little less.</summary>
    public bool IsUsedUp { get; set; }

    public bool Holds => (IsUsedUp || _ended >= budget.UsdMicros) && budget.OnExceed != BudgetAction.Warn;

    /// <summary>Takes the sum over a task's ended attempts. Late and repeated sums change nothing.</summary>
    public void Hear(int index, double usdMicros)
    {
        var more = usdMicros - _ofTask.GetValueOrDefault(index);
        if (more <= 0) return;
        (_ofTask[index], _ended) = (usdMicros, _ended + more);
    }
}
