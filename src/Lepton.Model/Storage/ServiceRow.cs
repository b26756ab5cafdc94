using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>A replica as its service knows it, from the submit of its job to the end of that.</summary>
[GenerateSerializer, Immutable, Alias("Replica")]
internal sealed record Replica(
    [property: Id(0)] JobId Job,
    [property: Id(1)] ServiceVersion Revision,
    [property: Id(2)] DateTimeOffset CreatedAt)
{
    /// <summary>The job has answered its submit. A cancel is sent only then, as it could overtake the submit.</summary>
    [Id(3)] public bool IsAccepted { get; init; }

    /// <summary>Why the service stops it; null: it does not.</summary>
    [Id(4)] public string? StopWhy { get; init; }

    [Id(5)] public JobId? Replaces { get; init; }

    /// <summary>The newest news of its first task; null: no node has had it yet.</summary>
    [Id(6)] public ReplicaNews? News { get; init; }

    [Id(7)] public DateTimeOffset? ReadySince { get; init; }

    /// <summary>It has once been ready for <see cref="ServiceRules.Steady"/>.</summary>
    [Id(8)] public bool IsSteady { get; init; }

    /// <summary>Since when it must leave its node or its quota; null: it may stay.</summary>
    [Id(9)] public DateTimeOffset? LeavesSince { get; init; }

    [Id(10)] public int Members { get; init; } = 1;

    /// <summary>The early failures before its start; 0 once it has served for long.</summary>
    [Id(260)] public int EarlyFailures { get; init; }

    /// <summary>The rounds of failed starts before its own.</summary>
    [Id(560)] public int Round { get; init; }

    /// <summary>Since when a replica that was ready fails its probe.</summary>
    [Id(561)] public DateTimeOffset? UnreadySince { get; init; }

    /// <summary>It keeps failing requests that other replicas answer, and is replaced.</summary>
    [Id(562)] public bool IsOutlier { get; init; }

    /// <summary>Set if it may borrow quota: the time in which it gives that back.</summary>
    [Id(840)] public TimeSpan? ReclaimBound { get; init; }

    public bool IsReady => ReadySince is not null;

    public bool IsPlaced => News is { IsOver: false };

    public bool IsStopping => StopWhy is not null;
}

/// <summary>A service in one region: its definition and the replicas here.</summary>
[GenerateSerializer, Immutable, Alias("ServiceRow")]
internal sealed record ServiceRow : Row
{
    public const string Prefix = "service/";

    [Id(0)] public required ServiceDefinition Definition { get; init; }

    /// <summary>The revision that new replicas run. It becomes the current one when this region has its turn.</summary>
    [Id(1)] public ServiceVersion Revision { get; init; }

    /// <summary>A replica of <see cref="Revision"/> has been steady here.</summary>
    [Id(2)] public bool IsProven { get; init; }

    /// <summary>The last revision to which all replicas here were updated.</summary>
    [Id(3)] public ServiceVersion Settled { get; init; }

    [Id(4)] public int Desired { get; init; }

    [Id(5)] public ImmutableArray<Replica> Replicas { get; init; } = [];

    /// <summary>The rounds of failed starts of <see cref="Revision"/> since a replica last became steady.</summary>
    [Id(6)] public int Failures { get; init; }

    [Id(7)] public ReplicaEnded? LastFailure { get; init; }

    [Id(8)] public DateTimeOffset NextStartAt { get; init; }

    /// <summary>The service is removed, its replicas are gone, and all other regions know it.</summary>
    [Id(9)] public bool IsRetired { get; init; }

    /// <summary>How many starts in a row have failed early. Replicas that fail together count once.</summary>
    [Id(260)] public int EarlyFailures { get; init; }

    /// <summary>The region is evacuated, so the service wants no replica in it.</summary>
    [Id(261)] public bool IsEvacuated { get; init; }

    /// <summary>The rounds of failed starts of the <see cref="Fallback"/>.</summary>
    [Id(560)] public int FallbackFailures { get; init; }

    [Id(561)] public DateTimeOffset NextFallbackAt { get; init; }

    /// <summary>The <see cref="Fallback"/> has served during this update, so its lost replicas are replaced.</summary>
    [Id(840)] public bool HasFallbackServed { get; init; }

    /// <summary>The region has found that it can run replicas. See <see cref="ServiceDefinition.Unchecked"/>.</summary>
    [Id(841)] public bool IsChecked { get; init; }

    /// <summary>The revision that serves until the update here is over; null: there is no such update.</summary>
    public ServiceRevision? Fallback =>
        Definition.Find(Definition.HasCanary ? Definition.Stable : Settled) is { Failure: null } good
        && good.Id != Revision && Revision == Definition.Current
            ? good
            : null;

    public override string Key => KeyOf(Definition.Service);

    public override RowIndex Index =>
        new("", !IsRetired, Definition.Service.Team.Value, "", Definition.ChangedAt, Definition.Service.Name);

    public static string KeyOf(ServiceId service) => $"{Prefix}{service}";
}
