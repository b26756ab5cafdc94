using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>To a region's access machine: which keys are there? Replies <see cref="KeysKnown"/>.</summary>
/// <param name="Known">The state that the sender has; 0: none.</param>
[GenerateSerializer, Immutable, Alias("AskKeys")]
public sealed record AskKeys([property: Id(0)] ulong Known) : Message
{
    /// <summary>The state of the sender's record of the fleet's settings. If null, it does not ask for them.</summary>
    [Id(1400)] internal ulong? KnownSettings { get; init; }
}

/// <summary>All keys of the fleet as a region knows them.</summary>
/// <param name="State">A number that is the same where the keys are.</param>
/// <param name="Keys">Default: the sender has them all.</param>
[GenerateSerializer, Immutable, Alias("KeysKnown")]
public sealed record KeysKnown(
    [property: Id(0)] ulong State, [property: Id(1)] ImmutableArray<ApiKey> Keys) : Reply
{
    /// <summary>Null if the settings were not asked for.</summary>
    [Id(1400)] internal ulong? SettingsState { get; init; }

    /// <summary>The versions of the fleet's settings; default if the sender has them all.</summary>
    [Id(1401)] internal ImmutableArray<SettingsVersion> Settings { get; init; }

    /// <summary>The other regions that have not confirmed that they have these versions.</summary>
    [Id(1402)] internal ImmutableArray<RegionId> Unconfirmed { get; init; }
}

/// <summary>A new key, or one made anew under its id. Replies <see cref="Ack"/> once durable.</summary>
[GenerateSerializer, Immutable, Alias("AddKey")]
public sealed record AddKey([property: Id(0)] ApiKey Key) : Message
{
    /// <summary>The id of the key whose name the new one shares; null: the name must be free.</summary>
    [Id(1750)] internal string? Rotates { get; init; }
}

/// <summary>A key counts no longer. Replies <see cref="KeyRevoked"/> once durable.</summary>
/// <param name="Key">Its id, or the name of the one key that has it and still counts.</param>
[GenerateSerializer, Immutable, Alias("RevokeKey")]
public sealed record RevokeKey([property: Id(0)] string Key, [property: Id(1)] string By) : Message;

[GenerateSerializer, Immutable, Alias("KeyRevoked")]
public sealed record KeyRevoked([property: Id(0)] ApiKey Key) : Reply;

/// <summary>When keys were last used. Replies <see cref="Ack"/>.</summary>
[GenerateSerializer, Immutable, Alias("NoteKeyUses")]
public sealed record NoteKeyUses([property: Id(0)] ImmutableArray<KeyUse> Uses) : Message;

[GenerateSerializer, Immutable, Alias("KeyUse")]
public sealed record KeyUse([property: Id(0)] string Key, [property: Id(1)] DateTimeOffset At);

/// <summary>Region to region: this has changed of these keys. Replies <see cref="Ack"/> once durable.</summary>
[GenerateSerializer, Immutable, Alias("ShareKeys")]
public sealed record ShareKeys([property: Id(0)] ImmutableArray<ApiKey> Keys) : Message
{
    /// <summary>Versions of the fleet's settings, if those have changed.</summary>
    [Id(1400)] internal ImmutableArray<SettingsVersion> Settings { get; init; }
}
