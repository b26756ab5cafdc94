namespace Lepton.Client;

/// <summary>Where a task may run.</summary>
public sealed record SpecPlacement
{
    /// <summary>Null: all.</summary>
    public IReadOnlyList<string>? Regions { get; init; }

    /// <summary>The order of the regions is a preference.</summary>
    public bool? Ordered { get; init; }

    /// <summary>The only regions in which the job may be, with all that it reads and writes.</summary>
    public IReadOnlyList<string>? Residency { get; init; }

    /// <summary>Regions, or nodes as <c>region/name</c>.</summary>
    public IReadOnlyList<string>? Avoid { get; init; }

    /// <summary>Labels that a node must carry.</summary>
    public Dictionary<string, string>? NodeSelector { get; init; }

    public IReadOnlyList<SpecConstraint>? Constraints { get; init; }

    public IReadOnlyList<SpecToleration>? Tolerations { get; init; }

    /// <summary>Tasks to be near to.</summary>
    public IReadOnlyList<SpecNear>? Affinity { get; init; }

    /// <summary>Tasks to be away from.</summary>
    public IReadOnlyList<SpecNear>? AntiAffinity { get; init; }

    public SpecSpread? Spread { get; init; }

    public SpecDataLocality? DataLocality { get; init; }

    /// <summary><c>time</c> (the default) or <c>cost</c> of the whole work.</summary>
    public string? Optimize { get; init; }
}

/// <summary>A condition on a node: <c>new("driver", ">=", "570")</c>.</summary>
public sealed record SpecConstraint(string Attribute, string Operator, string Value);

/// <summary>A taint that does not keep the task away.</summary>
public sealed record SpecToleration(string Key)
{
    /// <summary><c>Equal</c>, or <c>Exists</c>: with any value.</summary>
    public string? Operator { get; init; }

    public string? Value { get; init; }

    /// <summary><c>NoSchedule</c> or <c>PreferNoSchedule</c>; null: any.</summary>
    public string? Effect { get; init; }
}

/// <summary>Near to some tasks, or away from them.</summary>
/// <param name="By"><c>node</c>, <c>rack</c>, <c>zone</c> or <c>region</c>.</param>
public sealed record SpecNear(string By)
{
    /// <summary>Labels of these tasks; null: the others of the same job.</summary>
    public Dictionary<string, string>? Tasks { get; init; }

    /// <summary><c>require</c> or <c>prefer</c>. Default: require.</summary>
    public string? Mode { get; init; }
}

/// <summary>Over how many places tasks are spread.</summary>
/// <param name="By"><c>node</c>, <c>rack</c>, <c>zone</c> or <c>region</c>.</param>
public sealed record SpecSpread(string By)
{
    /// <summary>None of so many places takes more than its part.</summary>
    public int? Count { get; init; }

    public int? MaxPerDomain { get; init; }

    /// <summary>Tasks that one place may have more than the emptiest.</summary>
    public int? MaxSkew { get; init; }
}

/// <summary>Data that the task reads by itself and should be near to.</summary>
public sealed record SpecDataLocality(IReadOnlyList<SpecData> Inputs)
{
    /// <summary>For tasks whose data is all in their <c>inputs</c>.</summary>
    public SpecDataLocality()
        : this((IReadOnlyList<SpecData>)[])
    {
    }

    /// <summary>Leaves out each region to which bringing the data costs more.</summary>
    public decimal? MaxEgressUsd { get; init; }

    /// <summary><c>prefer</c> or <c>require</c>. Default: prefer.</summary>
    public string? Mode { get; init; }
}

/// <summary>Where data lies, and how much: <c>412GiB</c>.</summary>
public sealed record SpecData(string Uri, string Region, string? Size = null);
