using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The speeds that a region has measured since another one last asked.</summary>
/// <param name="Next">The number of the first change that is not included.</param>
[GenerateSerializer, Immutable, Alias("SpeedUpdate")]
internal sealed record SpeedUpdate([property: Id(0)] long Next, [property: Id(1)] ImmutableArray<SpeedRow> Rows);

/// <summary>Asks a region how its predicted speeds turned out. Replies <see cref="SpeedScores"/>.</summary>
[GenerateSerializer, Immutable, Alias("AskSpeedScores")]
internal sealed record AskSpeedScores : Message;

[GenerateSerializer, Immutable, Alias("SpeedScores")]
internal sealed record SpeedScores([property: Id(0)] ImmutableArray<SpeedScore> Items) : Reply;
