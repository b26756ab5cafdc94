using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;

namespace Lepton.Scheduling.Sweeps;

/// <summary>Decides which tasks of one group stop early. No task waits for the others to reach its rung.</summary>
/// <remarks>
/// <b>Input</b> each task's scores at the rungs that it has reached. <b>Output</b> why a task stops, or nothing. A task
/// goes on if it is among the best 1 / reduction of those that have reached its newest rung, or among their best
/// three. <b>Cost</b> O(tasks) for each score.
/// <b>Source</b> Li et al., "A System for Massively Parallel Hyperparameter Tuning", MLSys 2020.
/// </remarks>
internal sealed class SuccessiveHalving(EarlyStopping rule)
{
    /// <summary>Late rungs hold few tasks. Keeping only one of them often loses the best run of the sweep.</summary>
    private const int FewestKept = 3;

    private readonly List<List<double>> _rungs = [];
    private readonly Dictionary<int, int> _reached = [];

    /// <summary>Counts the scores of a task. Those that were counted before change nothing.</summary>
    public void Record(int task, ImmutableArray<double> scores)
    {
        for (var rung = _reached.GetValueOrDefault(task); rung < scores.OrEmpty().Length; rung++)
        {
            if (rung == _rungs.Count) _rungs.Add([]);
            _rungs[rung].Insert(Better(_rungs[rung], scores[rung]), scores[rung]);
            _reached[task] = rung + 1;
        }
    }

    /// <summary>Counts the scores, and says why the task stops; null: it goes on.</summary>
    public string? Judge(int task, ImmutableArray<double> scores)
    {
        Record(task, scores);
        if (scores.OrEmpty() is not [.., var score]) return null;
        var (all, step) = (_rungs[scores.Length - 1], rule.StepOf(scores.Length - 1));
        if (score == EarlyStopping.Diverged) return $"Stopped early at step {step}: {rule.Metric} is not finite.";
        var (place, kept) = (Better(all, score) + 1, Math.Max(FewestKept, all.Count / rule.Reduction));
        return place <= kept
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"Stopped early at step {step}: {rule.Metric} {rule.ValueOf(score):G4} ranks {place} of {all.Count}, "
                + $"and the best {kept} continue.");
    }

    /// <summary>How many of the sorted scores are lower.</summary>
    private static int Better(List<double> sorted, double score) =>
        sorted.FindIndex(other => other >= score) is >= 0 and var at ? at : sorted.Count;
}
