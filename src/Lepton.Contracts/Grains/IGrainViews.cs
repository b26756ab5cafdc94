using System.Collections.Immutable;
using Lepton.Model;
using Orleans.Concurrency;

namespace Lepton.Contracts;

/// <summary>Shows what a machine of the region decides on, its neighbours and its recent messages. Key 0.</summary>
internal interface IViewGrain : IGrainWithIntegerKey
{
    /// <summary>The machine's messages are recorded from now on, until a minute after the last call.</summary>
    /// <exception cref="ArgumentException">The key is none of its kind.</exception>
    Task<(Inspection State, GrainView View)> Show(ActorKind kind, string key, ViewPage page);
}

/// <summary>What an active machine knows beyond its row.</summary>
internal interface IViewedGrain : IGrainWithStringKey
{
    /// <summary>Null unless it is a region or a node.</summary>
    [AlwaysInterleave]
    Task<GrainView?> Show(ViewPage page);

    /// <summary>The regions' last reports to a coordinator.</summary>
    [AlwaysInterleave]
    Task<ImmutableArray<ShareReport>> Shares();
}

/// <summary>The messages that the machines of one silo have answered. Key = the silo's parsable address.</summary>
internal interface ITrafficGrain : IGrainWithStringKey
{
    /// <summary>Empty if the silo is gone.</summary>
    Task<ImmutableArray<MessageRate>> Rates();

    /// <summary>Begins or prolongs the recording of a machine's messages, and returns them.</summary>
    Task<ImmutableArray<RecordedMessage>> Record(Address machine);
}

/// <summary>The messages of one kind that the machines of one kind have answered in the last 30 to 60 s.</summary>
[GenerateSerializer, Immutable, Alias("MessageRate")]
internal sealed record MessageRate(
    [property: Id(0)] ActorKind Grain,
    [property: Id(1)] string Message,
    [property: Id(2)] int Count,
    [property: Id(3)] double PerSecond)
{
    [Id(4)] public TimeSpan Median { get; init; }

    [Id(5)] public TimeSpan P99 { get; init; }

    [Id(6)] public int Refused { get; init; }

    [Id(7)] public int Failed { get; init; }
}

/// <summary>A message and its reply by their kinds. Their contents are never recorded.</summary>
/// <param name="Sender">See <see cref="MessageSender"/>.</param>
[GenerateSerializer, Immutable, Alias("RecordedMessage")]
internal sealed record RecordedMessage(
    [property: Id(0)] DateTimeOffset At,
    [property: Id(1)] string Message,
    [property: Id(2)] string? Sender,
    [property: Id(3)] string Outcome,
    [property: Id(4)] TimeSpan Duration);
