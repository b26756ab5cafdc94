using Lepton.Client.Wire;
using Lepton.Contracts;

namespace Lepton.Server;

/// <summary>Grains as the API tells them.</summary>
internal static class GrainMap
{
    public static GrainDetail Of(Inspection seen) => new()
    {
        Kind = seen.At.Kind.ToString(),
        Key = seen.At.Key,
        Region = seen.At.Region.Value,
        Silo = seen.Silo,
        ActiveSince = seen.Memory?.ActiveSince,
        ETag = seen.Stored is null ? null : seen.ETag,
        Stored = seen.Stored is { } stored ? RowJson.Of(stored.Row) : null,
        Memory = seen.Memory?.Row is { } row ? RowJson.Of(row) : null,
        Owes = [.. (seen.Stored?.Owed ?? []).Select(owed => $"{owed.Body.GetType().Name} to {owed.To}")],
        Holds = seen.Memory?.Holds is { IsDefault: false } holds ? [.. holds.Select(Of)] : null,
    };

    private static GrainHold Of(InspectedHold hold) => new()
    {
        Task = hold.Owner.ToString(),
        Capacity = hold.What,
        Why = hold.Why,
        From = hold.From,
        Until = hold.Until,
    };
}
