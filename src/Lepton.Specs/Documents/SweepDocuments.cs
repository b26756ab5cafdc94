namespace Lepton.Specs;

/// <summary>Parameter sets that are drawn at random.</summary>
internal sealed record RandomDocument
{
    public int Samples { get; init; }

    public int? Seed { get; init; }

    public ValueList<Named<DrawDocument>> Parameters { get; init; } = [];
}

/// <summary>How one parameter is drawn. Exactly one property is set.</summary>
internal sealed record DrawDocument
{
    public ValueList<string>? Choice { get; init; }

    public ValueList<double>? Uniform { get; init; }

    public ValueList<double>? LogUniform { get; init; }

    public ValueList<int>? RandInt { get; init; }
}

internal enum SweepGoal
{
    Minimize,
    Maximize,
}

internal sealed record EarlyStoppingDocument
{
    public string Metric { get; init; } = "";

    public SweepGoal Goal { get; init; }

    public int? MinSteps { get; init; }

    public int? Reduction { get; init; }

    public int? MaxSteps { get; init; }
}
