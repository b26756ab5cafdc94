using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What the proxy offers to the callers of a service, and how much each of them may use.</summary>
[GenerateSerializer, Immutable, Alias("CallerRules")]
internal sealed record CallerRules
{
    /// <summary>The names of the current revision at the OpenAI address.</summary>
    [Id(0)] public ImmutableArray<string> Models { get; init; } = [];

    /// <summary>The origins whose pages may call; <c>*</c> stands for all.</summary>
    [Id(1)] public ImmutableArray<string> Origins { get; init; } = [];

    /// <summary>The limit of each key in the whole fleet; null: there is none.</summary>
    [Id(2)] public int? RequestsPerMinute { get; init; }

    [Id(3)] public int? TokensPerMinute { get; init; }

    /// <summary>Where a replica serves its own metrics; null: at <c>/metrics</c>.</summary>
    [Id(4)] public string? MetricsPath { get; init; }

    /// <summary>The paths that callers may use; null: all.</summary>
    [Id(5)] public NameList? Paths { get; init; }

    public bool Equals(CallerRules? other) => other is not null
        && Models.AsSpan().SequenceEqual(other.Models.AsSpan())
        && Origins.AsSpan().SequenceEqual(other.Origins.AsSpan())
        && (RequestsPerMinute, TokensPerMinute) == (other.RequestsPerMinute, other.TokensPerMinute)
        && (MetricsPath, Paths) == (other.MetricsPath, other.Paths);

    public override int GetHashCode() => HashCode.Combine(RequestsPerMinute, TokensPerMinute, MetricsPath);
}
