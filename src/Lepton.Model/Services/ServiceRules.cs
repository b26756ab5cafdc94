using Orleans;

namespace Lepton.Model;

/// <summary>Who may call a service.</summary>
[GenerateSerializer, Alias("ServiceAccess")]
internal enum ServiceAccess
{
    Team,
    Owner,
    Anybody,
}

/// <summary>How a request finds its replica.</summary>
[GenerateSerializer, Alias("RequestRouting")]
internal enum RequestRouting
{
    Least,
    Prefix,
}

/// <summary>How a new revision is tried beside the stable one.</summary>
/// <param name="Percent">Its share of the requests.</param>
/// <param name="PromoteAfter">It is promoted when it has served this long; null: a person promotes it.</param>
/// <param name="MinRequests">An automatic promotion also waits for this many requests.</param>
[GenerateSerializer, Immutable, Alias("CanaryRules")]
internal sealed record CanaryRules(
    [property: Id(0)] int Percent,
    [property: Id(1)] TimeSpan? PromoteAfter,
    [property: Id(2)] int MinRequests);

/// <summary>The settings of a service that change without a restart of its replicas.</summary>
[GenerateSerializer, Immutable, Alias("ServiceRules")]
internal sealed record ServiceRules
{
    public const int MostReplicas = 1_000;

    /// <summary>The least number of replicas in each region of the service.</summary>
    [Id(0)] public int Min { get; init; } = 1;

    [Id(1)] public int Max { get; init; } = 1;

    /// <summary>The open requests of one replica that scaling aims at.</summary>
    [Id(2)] public int Target { get; init; } = 16;

    /// <summary>A replica goes when it was not needed for this long.</summary>
    [Id(3)] public TimeSpan ScaleDownAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The most open requests of one replica.</summary>
    [Id(4)] public int Limit { get; init; } = 32;

    /// <summary>How long a request may wait for a replica.</summary>
    [Id(5)] public TimeSpan Wait { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How many requests may wait at one silo.</summary>
    [Id(6)] public int MaxWaiting { get; init; } = 1_000;

    [Id(7)] public TimeSpan Drain { get; init; } = TimeSpan.FromMinutes(5);

    [Id(8)] public RequestRouting Route { get; init; }

    /// <summary>A request that has no complete answer by then is ended; null: it has no deadline.</summary>
    [Id(9)] public TimeSpan? Deadline { get; init; }

    /// <summary>A request may reach two replicas.</summary>
    [Id(10)] public bool IsIdempotent { get; init; }

    /// <summary>A request without an answer goes to a second replica after this long; null: it does not.</summary>
    [Id(11)] public TimeSpan? HedgeAfter { get; init; }

    [Id(12)] public long MaxBodyBytes { get; init; } = 100L << 20;

    /// <summary>Null: the spec has none of these fields.</summary>
    [Id(600)] public CallerRules? Callers { get; init; }

    /// <summary>How many replicas an update or a node drain may stop before their successors are ready.</summary>
    [Id(13)] public int Unavailable { get; init; } = 1;

    /// <summary>A new replica has started well when it has been ready for this long.</summary>
    [Id(14)] public TimeSpan Steady { get; init; } = TimeSpan.FromSeconds(30);

    [Id(15)] public ServiceAccess Access { get; init; }

    [Id(560)] public CanaryRules? Canary { get; init; }

    /// <summary>The webhooks that hear of updates and failures.</summary>
    [Id(561)] public NameList? Notify { get; init; }

    /// <summary>Requests with the same value of this header go to the same replica.</summary>
    [Id(562)] public string? AffinityHeader { get; init; }

    /// <summary>The proxy keeps a caller at one replica by a cookie.</summary>
    [Id(563)] public bool HasAffinityCookie { get; init; }

    /// <summary>The <c>Host</c> header that replicas get; null: the caller's.</summary>
    [Id(564)] public string? Host { get; init; }

    /// <summary>The most replicas of all regions together; null: only <see cref="Max"/> limits them.</summary>
    [Id(840)] public int? FleetMax { get; init; }

    /// <summary>The job that a region must be able to run. Without a minimum, all replicas may borrow quota.</summary>
    public JobSpec AsChecked(JobSpec replica) => Min > 0 ? replica : replica with
    {
        Groups = [replica.Groups[0] with { Template = replica.Groups[0].Template with { Preemptible = true } }],
    };

    public ServiceRules WithModels(NameList? models) => models is null ? this : this with
    {
        Callers = (Callers ?? new()) with { Models = models.Names } is var named && named != new CallerRules()
            ? named
            : null,
    };
}
