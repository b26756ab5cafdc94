namespace Lepton.Cli.Drills;

/// <summary>What the fleet says of one task at the end.</summary>
/// <param name="Completed">The attempts that it has accepted as completed.</param>
/// <param name="Output">Null: it did not download.</param>
internal sealed record DrillOutcome(int Task, bool HasSucceeded, IReadOnlyList<int> Completed, string? Output)
{
    /// <summary>Why the task or its output could not be read.</summary>
    public string? Trouble { get; init; }
}

/// <summary>Holds what the fleet says against what its tasks wrote down. Each list names the tasks at fault.</summary>
/// <param name="Lost">They have not succeeded.</param>
/// <param name="AcceptedTwice">They have two outcomes, or were run again after one was accepted.</param>
/// <param name="OutputsMissing">Their output does not download, or is not that of the accepted attempt.</param>
/// <param name="Restarted">They were started again although their region was not lost.</param>
/// <param name="BegunAnew">They were lost with their region, and did not go on from their checkpoint.</param>
internal sealed record DrillVerdict(
    IReadOnlyList<int> Lost,
    IReadOnlyList<int> AcceptedTwice,
    IReadOnlyList<int> OutputsMissing,
    IReadOnlyList<int> Restarted,
    IReadOnlyList<int> BegunAnew)
{
    public bool IsClean =>
        Lost is [] && AcceptedTwice is [] && OutputsMissing is [] && Restarted is [] && BegunAnew is [];

    /// <summary>The first error that was met when tasks and outputs were read.</summary>
    public string? Trouble { get; init; }

    /// <param name="acceptedBefore">The accepted attempt of each task that had succeeded before the failure.</param>
    /// <param name="lostRegion">Null: no region was lost, so nothing may start again.</param>
    public static DrillVerdict Of(
        IReadOnlyList<DrillOutcome> outcomes,
        IReadOnlyList<DrillStart> starts,
        IReadOnlyDictionary<int, int> acceptedBefore,
        string? lostRegion)
    {
        var runs = starts.ToLookup(start => start.Task);
        return new DrillVerdict(
            Where(task => !task.HasSucceeded),
            Where(task => task.Completed.Count > 1 || WasReplaced(task)),
            Where(task => !runs[task.Task].Any(run => HasOutputOf(task, run))),
            Where(task => runs[task.Task].SkipLast(1).Any(run => run.Region != lostRegion)),
            Where(task => runs[task.Task].Any(run => run.IsHeld && run.Region == lostRegion)
                && !runs[task.Task].Last().IsRestored))
        {
            Trouble = outcomes.Select(task => task.Trouble).FirstOrDefault(trouble => trouble is not null),
        };

        List<int> Where(Func<DrillOutcome, bool> isAtFault) => [.. outcomes.Where(isAtFault).Select(task => task.Task)];

        bool WasReplaced(DrillOutcome task) => acceptedBefore.TryGetValue(task.Task, out var attempt)
            && (task.Completed.Any(other => other != attempt)
                || runs[task.Task].Count(run => run.Attempt >= attempt) > 1);
    }

    private static bool HasOutputOf(DrillOutcome task, DrillStart run) =>
        task.Completed.Contains(run.Attempt) && task.Output == run.Output;
}
