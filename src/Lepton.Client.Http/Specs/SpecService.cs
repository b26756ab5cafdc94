namespace Lepton.Client;

/// <summary>How many replicas each region of a service runs.</summary>
public sealed record SpecReplicas(int Min, int? Max = null)
{
    /// <summary>The open requests of one replica that scaling aims at. Default: 16.</summary>
    public int? Target { get; init; }

    /// <summary>A replica goes when it was not needed for this long. Default: five minutes.</summary>
    public TimeSpan? ScaleDownAfter { get; init; }
}

/// <summary>When a replica takes requests.</summary>
public sealed record SpecReady
{
    /// <summary>Answers a GET with 2xx when the replica is ready. Default: an open port is enough.</summary>
    public string? Path { get; init; }

    public TimeSpan? Within { get; init; }
}

/// <summary>How requests reach the replicas of a service.</summary>
public sealed record SpecRequests
{
    /// <summary>The most open requests of one replica.</summary>
    public int? Limit { get; init; }

    public TimeSpan? Wait { get; init; }

    public int? MaxWaiting { get; init; }

    public TimeSpan? Drain { get; init; }

    /// <summary><c>least</c>, the default, or <c>prefix</c>.</summary>
    public string? Route { get; init; }

    public TimeSpan? Deadline { get; init; }

    /// <summary>Requests are safe to repeat.</summary>
    public bool? Idempotent { get; init; }

    public TimeSpan? HedgeAfter { get; init; }

    /// <summary>A size, such as <c>100MiB</c>.</summary>
    public string? MaxBody { get; init; }
}

/// <summary>How replicas are replaced by those of a new revision.</summary>
public sealed record SpecUpdate
{
    public int? Unavailable { get; init; }

    public TimeSpan? Steady { get; init; }
}
