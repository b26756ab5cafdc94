namespace Lepton.Client;

/// <summary>How many replicas each region of a service runs.</summary>
public sealed record SpecReplicas(int Min, int? Max = null)
{
    /// <summary>The most replicas of all regions together. Default: no limit.</summary>
    public int? FleetMax { get; init; }

    /// <summary>The open requests of one replica that scaling aims at. Default: 16.</summary>
    public int? Target { get; init; }

    /// <summary>A replica goes when it was not needed for this long. Default: five minutes.</summary>
    public TimeSpan? ScaleDownAfter { get; init; }
}

/// <summary>How much of a service each key may use in a minute, in all regions together.</summary>
public sealed record SpecRateLimit(int? Requests = null, int? Tokens = null);

/// <summary>When a replica takes requests.</summary>
public sealed record SpecReady
{
    /// <summary>Answers a GET with 2xx when the replica is ready. Default: an open port is enough.</summary>
    public string? Path { get; init; }

    public TimeSpan? Within { get; init; }

    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>The probe posts this text, as JSON unless a header says otherwise.</summary>
    public string? Body { get; init; }

    /// <summary>A replica that was ready has failed after this long without a sign of life.</summary>
    public TimeSpan? FailAfter { get; init; }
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

    public SpecSessionAffinity? Affinity { get; init; }

    /// <summary>The <c>Host</c> header that replicas get. Default: the caller's.</summary>
    public string? Host { get; init; }
}

/// <summary>Keeps the requests of a session at one replica, by a header's value or by the proxy's cookie.</summary>
public sealed record SpecSessionAffinity
{
    public string? Header { get; init; }

    public bool? Cookie { get; init; }
}

/// <summary>How replicas are replaced by those of a new revision.</summary>
public sealed record SpecUpdate
{
    public int? Unavailable { get; init; }

    public TimeSpan? Steady { get; init; }

    public SpecCanary? Canary { get; init; }
}

/// <summary>A new revision gets this share of the requests until it is promoted or rolled back.</summary>
public sealed record SpecCanary(int Percent)
{
    /// <summary>Default: a person promotes it.</summary>
    public TimeSpan? PromoteAfter { get; init; }

    public int? MinRequests { get; init; }
}
