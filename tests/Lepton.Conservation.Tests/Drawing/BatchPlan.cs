namespace Lepton.Conservation.Tests.Drawing;

internal enum FaultKind
{
    SiloDiskFills, NodeDiskFills, MachineIsLost, MachineReboots, MachineFreezes, AgentIsKilled, NodeIsDrained,
    NodeIsRemoved, WorkIsPreempted, RegionStalls, SiloRestarts, ClockJumps,
}

/// <summary>What an operator has written into the region files.</summary>
internal enum Rule { None, Age, Size }

/// <param name="Victim">Chooses among the regions or machines that exist at the time.</param>
/// <param name="Degree">From 0 to 3: how long it lasts, and how full a disk gets or how far a clock jumps.</param>
internal sealed record Fault(FaultKind Kind, int Victim, int Degree);

/// <summary>Seeds that run at the same time, and the fault that meets them.</summary>
internal sealed record Round(IReadOnlyList<SeedPlan> Seeds, Fault? Fault);

/// <summary>The fleet that a fixed range of seeds shares, and what happens to it.</summary>
/// <param name="IsCrowded">Its silos have too little space for working files, which so stay on their nodes.</param>
/// <param name="Later">The time that passes at the end.</param>
internal sealed record BatchPlan(bool HasWest, bool HasPool, bool IsCrowded, Rule Rule, TimeSpan Later)
{
    public const int Size = 100, SeedsInRound = 20;

    public static readonly TimeSpan AgeOfRule = TimeSpan.FromDays(365);

    public required IReadOnlyList<Round> Rounds { get; init; }

    public IEnumerable<SeedPlan> Seeds => Rounds.SelectMany(round => round.Seeds);

    public string Range => $"{Seeds.First().Seed}..{Seeds.Last().Seed}";

    /// <summary>The batch of "17", or those of "1..2000" up to the round of the last seed.</summary>
    public static IEnumerable<BatchPlan> Of(string range)
    {
        var ends = Array.ConvertAll(range.Split(".."), int.Parse);
        for (var number = (ends[0] - 1) / Size; number * Size < ends[^1]; number++)
        {
            var plan = Of(number);
            var rounds = plan.Rounds.Where(round => ends.Length == 1 || round.Seeds[0].Seed <= ends[^1]);
            yield return plan with { Rounds = [.. rounds] };
        }
    }

    /// <summary>The label of a place's nodes; null: any node will do.</summary>
    public string? SiteOf(Place place) => place switch
    {
        Place.East => "east",
        Place.West when HasWest => "west",
        Place.Pool when HasPool => "rented",
        _ => null,
    };

    public override string ToString() =>
        $"seeds {Range}: {(HasWest ? "two regions" : "one region")}, {(HasPool ? "a pool" : "no pool")}, "
        + $"{(IsCrowded ? "crowded" : "roomy")}, rule {Rule}, {Later.Days} days";

    private static BatchPlan Of(int number)
    {
        var dice = new Dice($"batch {number}");
        var seeds = Enumerable.Range((number * Size) + 1, Size).Select(SeedPlan.Of);
        Fault Draw() => new(dice.OneOf(Enum.GetValues<FaultKind>()), dice.Between(0, 11), dice.Between(0, 3));
        return new(
            HasWest: number % 2 == 0,
            HasPool: number % 4 < 2,
            IsCrowded: number % 3 == 1,
            (number % 5) switch { 2 => Rule.Age, 4 => Rule.Size, _ => Rule.None },
            TimeSpan.FromDays(dice.OneOf(8, 300, 400, 3000)))
        {
            Rounds = [.. seeds.Chunk(SeedsInRound).Select(some => new Round(some, Draw()))],
        };
    }
}
