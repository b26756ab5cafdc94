using Lepton.Model;

namespace Lepton.Specs;

/// <summary>The table of <c>placement</c>.</summary>
internal static class PlacementFields
{
    private static readonly EnumShape<ConstraintOperator> Operator = new(
        ("=", ConstraintOperator.Equal), ("!=", ConstraintOperator.NotEqual), (">", ConstraintOperator.Greater), (">=", ConstraintOperator.GreaterOrEqual),
        ("<", ConstraintOperator.Less), ("<=", ConstraintOperator.LessOrEqual), ("in", ConstraintOperator.In), ("notIn", ConstraintOperator.NotIn));

    public static readonly EnumShape<SpreadLevel> Level =
        new(("region", SpreadLevel.Region), ("zone", SpreadLevel.Zone), ("rack", SpreadLevel.Rack), ("node", SpreadLevel.Node));

    private static readonly ObjectShape<ConstraintDocument> Constraint =
        new ObjectShape<ConstraintDocument>(() => new(), "attribute", "operator", "value")
        .Field("attribute", Rules.LabelName, d => d.Attribute, (d, v) => d with { Attribute = v },
            "Attribute of the node.")
        .Field("operator", Operator, d => d.Operator, (d, v) => d with { Operator = v }, "How it is compared.")
        .Field("value", Rules.LabelValue, d => d.Value, (d, v) => d with { Value = v },
            "The value that it is compared with.");

    private static readonly ObjectShape<SpreadDocument> Spread = new ObjectShape<SpreadDocument>(() => new(), "by")
        .Field("by", Level, d => d.By, (d, v) => d with { By = v }, "Level of failure domain.")
        .Field("count", new IntShape(1, 1_000), d => d.Count, (d, v) => d with { Count = v },
            "At least this many domains: each takes at most its share of the tasks.")
        .Field("maxPerDomain", new IntShape(1, SpecLimits.Tasks), d => d.MaxPerDomain, (d, v) => d with { MaxPerDomain = v },
            "At most this many tasks at a time in one domain.")
        .Field("maxSkew", new IntShape(1, SpecLimits.Tasks), d => d.MaxSkew, (d, v) => d with { MaxSkew = v },
            "A domain has at most this many tasks more than the emptiest one.");

    private static readonly EnumShape<LocalityMode> Mode = new(("prefer", LocalityMode.Prefer), ("require", LocalityMode.Require));

    private static readonly ObjectShape<NearDocument> Near = new ObjectShape<NearDocument>(() => new(), "by")
        .Field("tasks", Labels("labels"), d => d.Tasks, (d, v) => d with { Tasks = v },
            "The labels of the tasks that are meant. Default: the other tasks of the same job.")
        .Field("by", Level, d => d.By, (d, v) => d with { By = v }, "Level of failure domain.")
        .Field(
            "mode", Mode, d => d.Mode, (d, v) => d with { Mode = v },
            "Whether the rule is preferred or required. Default `require`.");

    private static readonly ObjectShape<TolerationDocument> Toleration = new ObjectShape<TolerationDocument>(() => new(), "key")
        .Field("key", Rules.LabelName, d => d.Key, (d, v) => d with { Key = v }, "Key of the taint.")
        .Field("operator", new EnumShape<TolerationOperator>(("Equal", TolerationOperator.Equal), ("Exists", TolerationOperator.Exists)),
            d => d.Operator, (d, v) => d with { Operator = v }, "`Equal` needs a value, and `Exists` takes none.")
        .Field("value", Rules.LabelValue, d => d.Value, (d, v) => d with { Value = v },
            "The value of the taint. Default: any.")
        .Field("effect", new EnumShape<TaintEffect>(("NoSchedule", TaintEffect.NoSchedule), ("PreferNoSchedule", TaintEffect.PreferNoSchedule)),
            d => d.Effect, (d, v) => d with { Effect = v }, "The effect of the taint. Default: any.");

    private const decimal BytesPerGiB = 1L << 30;

    private static readonly ObjectShape<DataDocument> Data = new ObjectShape<DataDocument>(() => new(), "uri", "region") { Check = InputShape.OneSize }
        .Field("uri", new TextShape("a URI", SpecLimits.ShortChars, null), d => d.Uri, (d, v) => d with { Uri = v },
            "Describes the data for people: the task reads it itself, so any URI is accepted.")
        .Field("region", Rules.Region, d => d.Region, (d, v) => d with { Region = v }, "Where it is stored.")
        .Field("size", Rules.InputSize, d => d.SizeBytes, (d, v) => d with { SizeBytes = v },
            "The region with the most data is preferred. Default 1GiB.")
        .Field("sizeGiB", new DecimalShape("a number of GiB", 0, SpecLimits.InputBytes >> 30), _ => null,
            (d, v) => d with { SizeBytes = (long)(v * BytesPerGiB) },
            "Another way to write `size`, as a number of GiB.");

    private static readonly ObjectShape<DataLocalityDocument> DataLocality =
        new ObjectShape<DataLocalityDocument>(() => new())
        .Field("inputs", new ListShape<DataDocument>(Data, 0, SpecLimits.DataPlaces, "inputs"),
            d => d.Inputs, (d, v) => d with { Inputs = v }, "Data that the task reads itself, and where it is stored.",
            inherit: Inheritance.UnlessEmpty)
        .Field("mode", Mode,
            d => d.Mode,
            (d, v) => d with { Mode = v },
            "`prefer`: where most of it is, while there is capacity. `require`: only where all of it is. Default "
            + "`prefer`.")
        .Field("maxEgressUsd", Rules.Usd, d => d.MaxEgressUsd, (d, v) => d with { MaxEgressUsd = v },
            "Leaves out each region to which bringing all data of the task, or of its array or split, costs more.");

    public static readonly ObjectShape<PlacementDocument> Shape = new ObjectShape<PlacementDocument>(() => new())
        .Field("regions", Regions(Rules.Region, "regions"), d => d.Regions, (d, v) => d with { Regions = v },
            "The regions in which the task may run. Default: all.")
        .Field("ordered", Rules.Flag, d => d.Ordered, (d, v) => d with { Ordered = v },
            "The regions are listed best first, and each is used only while those before it are full. An input file "
            + "that only one region has takes precedence. Default false.", Places.Batch)
        .Field("residency", Regions(Rules.RegionPattern, "regions"),
            d => d.Residency, (d, v) => d with { Residency = v },
            "The only regions in which the job's spec, tasks, artifacts and logs may be: names, labels, or patterns "
            + "such as `eu-*`. Default: anywhere.",
            Places.Header | Places.Service)
        .Field("avoid", Regions(Rules.RegionOrNode, "regions and nodes"), d => d.Avoid, (d, v) => d with { Avoid = v },
            "Regions, or nodes as `region/name`, that are not used.")
        .Field("nodeSelector", Labels("labels"), d => d.NodeSelector, (d, v) => d with { NodeSelector = v },
            "Labels that a node must carry, each with exactly this value. They are merged with those of the "
            + "job.", inherit: Inheritance.Join)
        .Field("constraints", new ListShape<ConstraintDocument>(Constraint, 0, SpecLimits.Labels, "constraints"),
            d => d.Constraints,
            (d, v) => d with { Constraints = v }, "Conditions on attributes of the node. All must hold.")
        .Field("tolerations", new ListShape<TolerationDocument>(Toleration, 0, SpecLimits.Labels, "tolerations"),
            d => d.Tolerations,
            (d, v) => d with { Tolerations = v }, "Taints of nodes that do not keep the task away.")
        .Field("affinity", NearRules("affinities"), d => d.Affinity, (d, v) => d with { Affinity = v },
            "Tasks to be near: one rule, or a list of up to 8.")
        .Field("antiAffinity", NearRules("anti-affinities"), d => d.AntiAffinity, (d, v) => d with { AntiAffinity = v },
            "Tasks to stay away from: one rule, or a list of up to 8.")
        .Field("spread", Spread, d => d.Spread, (d, v) => d with { Spread = v },
            "How the tasks of one name are spread over failure domains.", Places.Batch, inherit: Inheritance.Whole)
        .Field("dataLocality", DataLocality, d => d.DataLocality, (d, v) => d with { DataLocality = v },
            "Data the task should be near to.")
        .Field("optimize", new EnumShape<PlacementGoal>(("time", PlacementGoal.Time), ("cost", PlacementGoal.Cost)),
            d => d.Optimize, (d, v) => d with { Optimize = v },
            "Whether the choice of GPU model and region minimizes the time or the cost of the whole work. Default "
            + "`time`.", Places.Batch);

    public static MapShape<string> Labels(string what) =>
        new(Rules.LabelName, Rules.LabelValue, SpecLimits.Labels, what, sorted: true);

    private static OneOrListShape<NearDocument> NearRules(string what) => new(Near, SpecLimits.NearRules, what);

    private static ListShape<string> Regions(Shape<string> item, string what) =>
        new(item, 0, SpecLimits.Regions, what) { Unique = true, Single = ListShape<string>.One };
}
