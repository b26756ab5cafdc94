using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>
/// An agent names its volumes among its abilities: <c>volume:data</c>, and <c>volume:data:write</c> if it may be
/// written. A volume of some teams only has each name once for each of them, as in <c>volume:data@vision</c>.
/// </summary>
internal static class VolumeAbilities
{
    private const string Prefix = "volume:", Write = ":write";

    public static IEnumerable<string> Offered(string name, bool isWritable, IReadOnlyCollection<TenantId> teams)
    {
        string[] kinds = isWritable ? [Prefix + name, Prefix + name + Write] : [Prefix + name];
        return teams.Count == 0 ? kinds : kinds.SelectMany(kind => teams.Select(team => $"{kind}@{team}"));
    }

    public static ImmutableArray<string> Needed(TaskTemplate task) => task.Volumes is { } names
        ? [.. names.Select(name => Prefix + name + (name == VolumeOf(task.CheckpointPath) ? Write : ""))]
        : [];

    /// <summary>The name of the volume with which a checkpoint's path begins.</summary>
    public static string? VolumeOf(string? path) => path?.Split('/')[0];

    /// <summary>Whether the abilities have a need for this team alone. Allocates nothing.</summary>
    public static bool HaveFor(ImmutableArray<string> abilities, string need, TenantId team)
    {
        if (!need.StartsWith(Prefix, StringComparison.Ordinal)) return false;
        foreach (var ability in abilities)
        {
            if (ability.StartsWith(need, StringComparison.Ordinal) && ability.AsSpan(need.Length) is ['@', .. var rest]
                && rest.SequenceEqual(team.Value)) return true;
        }

        return false;
    }

    /// <summary>For example <c>the volume data</c>; null if the need is no volume.</summary>
    public static string? Described(string need) => !need.StartsWith(Prefix, StringComparison.Ordinal) ? null
        : need.EndsWith(Write, StringComparison.Ordinal) ? $"the writable volume {need[Prefix.Length..^Write.Length]}"
        : $"the volume {need[Prefix.Length..]}";
}
