using System.Globalization;
using Lepton.Client.Wire;
using Lepton.Server.Metrics;

namespace Lepton.Cli.Comparing;

/// <summary>The tasks of one or several jobs beside each other, the best first.</summary>
internal sealed class Comparison
{
    /// <param name="tasks">In the order of their indexes.</param>
    /// <param name="ranking">Null: no task has reported anything.</param>
    public Comparison(IReadOnlyList<ComparedTask> tasks, Ranking? ranking)
    {
        var ranked = ranking?.Order(tasks) ?? tasks;
        Ranking = ranking;
        IsFirstSound = ranked.Count > 0 && ranking?.IsSound(ranked[0]) == true;
        HasSeveralJobs = tasks.DistinctBy(task => task.Id.Split('/')[0]).Skip(1).Any();
        Tasks = [.. ranked.Where(task => HasSeveralJobs || HasValues(task)).Select(task => new Compared(task))];
        Parameters = [.. tasks.SelectMany(t => t.Parameters.Keys).Distinct().Order(StringComparer.Ordinal)];
        // The metric that decides stands next to the parameters.
        Metrics = [.. Ranking.MetricsOf(tasks).OrderBy(metric => metric != ranking?.Metric)];
    }

    public IReadOnlyList<Compared> Tasks { get; }

    public IReadOnlyList<string> Parameters { get; }

    public IReadOnlyList<string> Metrics { get; }

    public bool HasSeveralJobs { get; }

    public Ranking? Ranking { get; }

    /// <summary>The first task has succeeded with a finite value.</summary>
    public bool IsFirstSound { get; }

    /// <summary>The parameters that make a difference.</summary>
    public IEnumerable<string> Varying =>
        Parameters.Where(p => Tasks.Select(t => t.Parameters.GetValueOrDefault(p)).Distinct().Skip(1).Any());

    private static bool HasValues(ComparedTask task) =>
        task.Parameters.Count + task.Metrics.Count > 0 || task.NonFiniteMetrics is not null;
}

/// <summary>One task as <c>compare</c> writes it.</summary>
internal sealed record Compared(
    string Task,
    string Group,
    string State,
    IReadOnlyDictionary<string, string> Parameters,
    IReadOnlyDictionary<string, double> Metrics)
{
    public Compared(ComparedTask task)
        : this(task.Id, task.Name[(task.Name.IndexOf('/') + 1)..], task.State, task.Parameters, task.Metrics)
    {
        (NameInJob, NonFiniteMetrics, StoppedEarly) = (task.NameInJob, task.NonFiniteMetrics, task.StoppedEarly);
        Name = string.Join('/', task.Name.Split('/').Distinct());
    }

    /// <summary>That of its job, and of its step if that differs.</summary>
    internal string Name { get; } = "";

    public string Index => Task[(Task.LastIndexOf('/') + 1)..];

    public string? NameInJob { get; }

    public bool? StoppedEarly { get; }

    public IReadOnlyDictionary<string, string>? NonFiniteMetrics { get; }

    /// <summary>The last value of a metric in a number format; null: the task has none.</summary>
    public string? Text(string metric, string format) => Metrics.TryGetValue(metric, out var value)
        ? value.ToString(format, CultureInfo.InvariantCulture)
        : NonFiniteMetrics?.GetValueOrDefault(metric);
}
