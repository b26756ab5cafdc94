using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Lepton.Client.Wire;

/// <summary>A secret that is set.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record NewSecret
{
    // A name of this prefix and 32 hex digits asks for a job secret. The answer has its whole name.
    internal const string JobPrefix = "job:";

    /// <summary>Up to 63 letters, digits and <c>-_.</c>.</summary>
    public required string Name { get; init; }

    /// <summary>Text of up to 32 KiB. Only tasks can read it.</summary>
    public required string Value { get; init; }

    /// <summary>Absent: the caller's own.</summary>
    public string? Team { get; init; }

    /// <summary>Keeps the value out of whatever writes this record.</summary>
    public override string ToString() => $"{nameof(NewSecret)} {{ {nameof(Name)} = {Name}, {nameof(Team)} = {Team} }}";
}

/// <summary>A secret as it is listed: everything but its value.</summary>
public sealed record SecretDetail
{
    public required string Name { get; init; }

    public required string Team { get; init; }

    public required DateTimeOffset ChangedAt { get; init; }

    public required string ChangedBy { get; init; }

    /// <summary>After a removal, names the schedules and services that use it.</summary>
    public ImmutableArray<string>? Warnings { get; init; }
}
