using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Lepton.Api.History;

/// <summary>The load of the fleet in the past day, as this server saw it.</summary>
/// <param name="Items">The oldest first. A minute in which the server did not run is absent.</param>
internal sealed record FleetHistory(ImmutableArray<FleetMinute> Items);

/// <summary>The highest counts that were seen in one minute, in the regions that answered.</summary>
/// <param name="At">When the minute began, in seconds since 1970.</param>
internal sealed record FleetMinute(
    long At, int Running, int Waiting, int Devices, int AllocatedDevices, int BusyDevices);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(FleetHistory))]
internal sealed partial class HistoryJson : JsonSerializerContext;
