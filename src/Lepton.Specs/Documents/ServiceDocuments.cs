using Lepton.Model;

namespace Lepton.Specs;

/// <summary>How many replicas each region of a service runs.</summary>
internal sealed record ReplicasDocument
{
    public int? Min { get; init; }

    public int? Max { get; init; }

    public int? Target { get; init; }

    public TimeSpan? ScaleDownAfter { get; init; }
}

/// <summary>When a replica takes requests.</summary>
internal sealed record ReadyDocument
{
    public string? Path { get; init; }

    public TimeSpan? Within { get; init; }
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
}

/// <summary>How replicas are replaced by those of a new revision.</summary>
internal sealed record UpdateDocument
{
    public int? Unavailable { get; init; }

    public TimeSpan? Steady { get; init; }
}
