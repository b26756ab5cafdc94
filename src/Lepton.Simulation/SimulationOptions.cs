using System.Collections.Immutable;
using Lepton.Simulation.Faults;

namespace Lepton.Simulation;

/// <summary>Which seeds to run and how much of each.</summary>
public sealed record SimulationOptions
{
    /// <summary>Seeds, each a world of its own.</summary>
    public ImmutableArray<int> Seeds { get; init; } = [.. Enumerable.Range(1, 200)];

    /// <summary>Steps of a seed before its quiet phase begins. Default 10,000; a step is one event of the virtual world.</summary>
    public int StepsAtLeast { get; init; } = 10_000;

    /// <summary>
    /// Time after the last fault within which everything must have ended. Default 180 s of virtual time: more than a delegation taken back,
    /// a lease run out and the retries of the longest tasks, one after the other.
    /// </summary>
    public TimeSpan QuietBound { get; init; } = TimeSpan.FromSeconds(180);

    /// <summary>Every how many seeds one is run twice to compare the traces; 1 = each, 0 = none. Default 10.</summary>
    public int CompareEvery { get; init; } = 10;

    /// <summary>Lines of the trace that a violation shows. Default 30.</summary>
    public int TraceLines { get; init; } = 30;

    /// <summary>People also create, update and remove services, whose load rises and falls.</summary>
    public bool WithServices { get; init; }

    /// <summary>
    /// Regions name buddies, and are lost for good, cut off, emptied and evacuated. Such a seed takes four times the
    /// steps. Null: half of the seeds, unless <see cref="Rates"/>, a planted bug or services are given.
    /// </summary>
    public bool? WithBuddies { get; init; }

    /// <summary>
    /// Regions keep a ledger, and teams and jobs have budgets. Null: a third of the seeds, unless <see cref="Rates"/>,
    /// a planted bug or services are given.
    /// </summary>
    public bool? WithBudgets { get; init; }

    /// <summary>
    /// Regions rent machines from a provider that fails in every way, and some jobs need them. Every fourth such seed
    /// may have buddies.
    /// </summary>
    public bool WithPools { get; init; }

    /// <summary>Every world has all features together, whatever the options for single features say.</summary>
    public bool WithAll { get; init; }

    /// <summary>Whether jobs have maps; null: they do under <see cref="WithAll"/>.</summary>
    internal bool? WithMaps { get; init; }

    /// <summary>Whether schedules submit jobs; null: only in worlds with all features.</summary>
    internal bool? WithSchedules { get; init; }

    /// <summary>Whether checkpoints are large; null: only in worlds with all features.</summary>
    internal bool? WithTransfers { get; init; }

    /// <summary>Whether gangs have roles; null: with <see cref="WithAll"/>.</summary>
    internal bool? WithRoles { get; init; }

    /// <summary>Makes the planted bug of a run; null = none. Only tests plant bugs.</summary>
    public Func<Sabotage>? Plant { get; init; }

    /// <summary>Faults of every seed instead of what the seed draws.</summary>
    public FaultRates? Rates { get; init; }
}
