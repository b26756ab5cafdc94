using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>An input as nodes report it and placement looks for it.</summary>
internal readonly record struct CachedInput(string Key, long SizeBytes)
{
    /// <summary>A node's keys travel with each heartbeat, so their number is bounded.</summary>
    public const int ReportedAtMost = 64;

    /// <summary>Less is fetched about as fast as a further attempt starts.</summary>
    public const long LargeBytes = 16L << 20;

    private const int ManyObjects = 256;

    /// <summary>The object of a split is left out: a node's row would be written for each task.</summary>
    public static bool IsReported(PinnedInput input) => input.Name != "" && IsLarge(input);

    public static bool IsLarge(PinnedInput input) => input is not { Object: null, Manifest: null, Outputs: null }
        && (input.SizeBytes >= LargeBytes || input.Count >= ManyObjects);

    public static string KeyOf(string team, string contentKey) => $"{team}/{contentKey[..16]}";

    public static ImmutableArray<CachedInput> AllOf(ImmutableArray<PinnedInput> inputs, TenantId team) =>
        inputs.IsDefaultOrEmpty ? [] :
        [
            .. inputs.Where(input => !input.IsStreamed && IsReported(input))
                .Select(input => new CachedInput(KeyOf(team.Value, input.ContentKey), input.SizeBytes)).Distinct(),
        ];
}
