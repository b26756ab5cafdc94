using Orleans;

namespace Lepton.Model;

/// <summary>The terms that the coordinator minimises, or a change of them, in seconds.</summary>
/// <param name="Run">The remaining run times of all tasks and gangs, each at the speed of its pool.</param>
/// <param name="Waiting">Their expected waits for capacity.</param>
/// <param name="Utilisation">λ × (utilisation − target)² of each pool.</param>
/// <param name="Money">The price of the remaining work.</param>
/// <param name="Moves">Lost work, restarts and transfers.</param>
[GenerateSerializer, Immutable, Alias("ObjectiveTerms")]
internal sealed record ObjectiveTerms(
    [property: Id(0)] double Run,
    [property: Id(1)] double Waiting,
    [property: Id(2)] double Utilisation,
    [property: Id(3)] double Money,
    [property: Id(4)] double Moves)
{
    public double Total => Run + Waiting + Utilisation + Money + Moves;

    public ObjectiveTerms Plus(ObjectiveTerms other, double times = 1) => new(
        Run + (times * other.Run),
        Waiting + (times * other.Waiting),
        Utilisation + (times * other.Utilisation),
        Money + (times * other.Money),
        Moves + (times * other.Moves));
}

/// <summary>The settings of the term λ × (utilisation − target)².</summary>
[GenerateSerializer, Immutable, Alias("UtilisationGoal")]
internal sealed record UtilisationGoal([property: Id(0)] double LambdaSeconds, [property: Id(1)] double Target)
{
    /// <summary>Plans of 0.2.0 had no such term.</summary>
    public static readonly UtilisationGoal None = new(0, 1);
}

/// <summary>What a plan expects of each task or gang that one move takes to another pool.</summary>
/// <param name="Model">The model that it gets there.</param>
/// <param name="Left">Its remaining run time where it is now.</param>
/// <param name="Speed">Its speed there, as a multiple of the present one.</param>
[GenerateSerializer, Immutable, Alias("MoveForecast")]
internal sealed record MoveForecast(
    [property: Id(0)] string Model,
    [property: Id(1)] TimeSpan Left,
    [property: Id(2)] double Speed,
    [property: Id(3)] bool OptimizesCost = false)
{
    /// <summary>See <see cref="WorkCount.DataSeconds"/>. Null in a stored plan of 0.4.0.</summary>
    [Id(4)] public double? DataSeconds { get; init; }
}
