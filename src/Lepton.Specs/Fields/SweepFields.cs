namespace Lepton.Specs;

/// <summary>The tables of chosen and drawn parameters, and of early stopping.</summary>
internal static class SweepFields
{
    public const int Names = 64;

    private const int Steps = 1_000_000_000;

    private static readonly ListShape<double> Bounds = new(new RealShape(), 2, 2, "bounds");

    private static readonly ObjectShape<DrawDocument> Draw = new ObjectShape<DrawDocument>(() => new())
    {
        Short = new(Choice, ["array", "string", "number", "boolean"], "For example {loguniform: [1e-5, 0.1]}."),
    }
        .Field(
            "choice",
            new ListShape<string>(Rules.GridValue, 1, SpecLimits.Combinations, "values"),
            d => d.Choice,
            (d, v) => d with { Choice = v },
            "One of these values.")
        .Field("uniform", Bounds, d => d.Uniform, (d, v) => d with { Uniform = v }, "A number between two bounds.")
        .Field("loguniform", Bounds, d => d.LogUniform, (d, v) => d with { LogUniform = v },
            "A number between two bounds above 0, with each order of magnitude as likely.")
        .Field(
            "randint",
            new ListShape<int>(new IntShape(-Steps, Steps), 2, 2, "bounds"),
            d => d.RandInt,
            (d, v) => d with { RandInt = v },
            "A whole number between two bounds, both included.");

    public static readonly ListShape<ValueList<Named<string>>> Sets = new(
        new MapShape<string>(Rules.Axis, Rules.GridValue, Names, "parameters", sorted: true),
        1,
        SpecLimits.Combinations,
        "sets");

    public static readonly ObjectShape<RandomDocument> Random =
        new ObjectShape<RandomDocument>(() => new(), "samples", "parameters")
            .Field("samples", new IntShape(1, SpecLimits.Combinations), d => d.Samples,
                (d, v) => d with { Samples = v }, "How many sets are drawn.")
            .Field("seed", new IntShape(0, int.MaxValue), d => d.Seed, (d, v) => d with { Seed = v },
                "The same seed gives the same sets. Default 0.")
            .Field(
                "parameters",
                new MapShape<DrawDocument>(Rules.Axis, Draw, Names, "parameters", sorted: true),
                d => d.Parameters,
                (d, v) => d with { Parameters = v },
                "How each parameter is drawn. It names one of the four distributions.");

    private static readonly EnumShape<SweepGoal> Goal =
        new(("minimize", SweepGoal.Minimize), ("maximize", SweepGoal.Maximize));

    public static readonly ObjectShape<EarlyStoppingDocument> EarlyStopping =
        new ObjectShape<EarlyStoppingDocument>(() => new(), "metric", "goal")
            .Field("metric", Rules.Short, d => d.Metric, (d, v) => d with { Metric = v },
                "The metric that tasks report with a step.")
            .Field("goal", Goal, d => d.Goal, (d, v) => d with { Goal = v }, "Which end of the metric is good.")
            .Field("minSteps", new IntShape(1, Steps), d => d.MinSteps, (d, v) => d with { MinSteps = v },
                "The step at which tasks are first compared. Default 1.")
            .Field("reduction", new IntShape(2, 100), d => d.Reduction, (d, v) => d with { Reduction = v },
                "One of this many tasks continues, and is compared again at this many times the step. Default 3.")
            .Field("maxSteps", new IntShape(2, Steps), d => d.MaxSteps, (d, v) => d with { MaxSteps = v },
                "No task is stopped at or after this step.");

    /// <summary>A list is a choice, and a single value is a choice of one.</summary>
    private static SpecNode? Choice(SpecNode node) =>
        node.Kind == NodeKind.List ? ShortForm.MapOf(node, ("choice", node))
        : node.IsSpelled ? ShortForm.MapOf(node, ("choice", new SpecNode(NodeKind.List, node.Mark) { Items = [node] }))
        : null;
}
