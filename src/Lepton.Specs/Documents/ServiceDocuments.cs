using Lepton.Model;

namespace Lepton.Specs;

/// <summary>How many replicas each region of a service runs.</summary>
internal sealed record ReplicasDocument
{
    public int? Min { get; init; }

    public int? Max { get; init; }

    public int? FleetMax { get; init; }

    public int? Target { get; init; }

    public TimeSpan? ScaleDownAfter { get; init; }
}

/// <summary>How much each key may use in a minute.</summary>
internal sealed record RateLimitDocument(int? Requests = null, int? Tokens = null);

/// <summary>When a replica takes requests.</summary>
internal sealed record ReadyDocument
{
    public string? Path { get; init; }

    public TimeSpan? Within { get; init; }

    public ValueList<Named<string>>? Headers { get; init; }

    public string? Body { get; init; }

    public TimeSpan? FailAfter { get; init; }
}

/// <summary>How requests reach replicas.</summary>
internal sealed record RequestsDocument
{
    public int? Limit { get; init; }

    public TimeSpan? Wait { get; init; }

    public int? MaxWaiting { get; init; }

    public TimeSpan? Drain { get; init; }

    public RequestRouting? Route { get; init; }

    public TimeSpan? Deadline { get; init; }

    public bool? Idempotent { get; init; }

    public TimeSpan? HedgeAfter { get; init; }

    public long? MaxBodyBytes { get; init; }

    public AffinityKeyDocument? Affinity { get; init; }

    public string? Host { get; init; }
}

/// <summary>What tells the sessions of a service apart.</summary>
internal sealed record AffinityKeyDocument
{
    public string? Header { get; init; }

    public bool? Cookie { get; init; }
}

/// <summary>How replicas are replaced by those of a new revision.</summary>
internal sealed record UpdateDocument
{
    public int? Unavailable { get; init; }

    public TimeSpan? Steady { get; init; }

    public CanaryDocument? Canary { get; init; }
}

/// <summary>How a new revision is tried beside the stable one.</summary>
internal sealed record CanaryDocument
{
    public int? Percent { get; init; }

    public TimeSpan? PromoteAfter { get; init; }

    public int? MinRequests { get; init; }
}
