using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>
/// An agent names its volumes among its abilities: <c>volume:data</c>, and <c>volume:data:write</c> if it may be
/// written. A volume of some teams only has each name once for each of them, as in <c>volume:data@vision</c>.
/// </summary>
internal static class VolumeAbilities
{
    private const string Prefix = "volume:", Write = ":write", Shared = Ability.SharedCheckpoints;

    public static IEnumerable<string> Offered(string name, bool isWritable, IReadOnlyCollection<TenantId> teams)
    {
        string[] kinds = isWritable ? [Prefix + name, Prefix + name + Write] : [Prefix + name];
        return teams.Count == 0 ? kinds : kinds.SelectMany(kind => teams.Select(team => $"{kind}@{team}"));
    }

    /// <summary>The further abilities of the volume that takes the checkpoint folders of gangs.</summary>
    public static IEnumerable<string> OfferedForCheckpoints(string name, IReadOnlyCollection<TenantId> teams) =>
        teams.Select(team => $"{Shared}@{team}").DefaultIfEmpty(Shared).Append($"{Shared}={name}");

    public static bool IsForCheckpoints(string ability) => ability.StartsWith(Shared, StringComparison.Ordinal);

    /// <summary>Whether the members share their checkpoint folder where their nodes have a volume for that.</summary>
    /// <remarks>The working folder stays on the node, because it also has each member's own files.</remarks>
    public static bool MayShareFolder(this RunSpec run) => run is { Gang: not null, IsSetupOnly: false }
        && run.Template is { CheckpointFolder: not (null or "."), CheckpointShared: not false, RestoresOwnFiles: false }
        && run.Template.WorldRanks().Count > 1;

    /// <summary>The checkpoint volume that all these nodes offer to a team; null if there is none.</summary>
    public static string? CommonCheckpointVolume(IEnumerable<ImmutableArray<string>> nodes, TenantId team) =>
        nodes.Select(own => own.Contains(Shared) || HaveFor(own, Shared, team)
            ? own.FirstOrDefault(one => one.StartsWith($"{Shared}=", StringComparison.Ordinal))
            : null).Distinct().ToList() is [{ } only] ? only[(Shared.Length + 1)..] : null;

    public static ImmutableArray<string> Needed(TaskTemplate task) => task.Volumes is { } names
        ? [.. names.Select(name => Prefix + name + (name == VolumeOf(task.CheckpointPath) ? Write : ""))]
        : [];

    /// <summary>The name of the volume with which a checkpoint's path begins.</summary>
    public static string? VolumeOf(string? path) => path?.Split('/')[0];

    /// <summary>Whether the abilities have a need for this team alone. Allocates nothing.</summary>
    public static bool HaveFor(ImmutableArray<string> abilities, string need, TenantId team)
    {
        if (!need.StartsWith(Prefix, StringComparison.Ordinal) && need != Shared) return false;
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
