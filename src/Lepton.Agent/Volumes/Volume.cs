using System.Collections.Immutable;
using Lepton.Identity;
using Lepton.Model;

namespace Lepton.Agent.Volumes;

/// <summary>A shared file system that this machine has mounted.</summary>
/// <param name="Teams">The only teams that get it; empty: all.</param>
internal sealed record Volume(string Name, string Path, bool IsWritable, ImmutableArray<TenantId> Teams)
{
    private const string TeamsWord = "teams=";

    /// <summary>Gangs share their checkpoint folders on it.</summary>
    public bool TakesCheckpoints { get; init; }

    public IEnumerable<string> Abilities => VolumeAbilities.Offered(Name, IsWritable, Teams)
        .Concat(TakesCheckpoints ? VolumeAbilities.OfferedForCheckpoints(Name, Teams) : []);

    public bool IsOpenTo(TenantId team) => Teams.IsEmpty || Teams.Contains(team);

    /// <summary>Reads the values of <c>--volume</c>, each <c>NAME=PATH[,ro][,teams=A+B]</c>.</summary>
    /// <param name="stateFolder">A volume must not show it to containers.</param>
    /// <param name="forCheckpoints">The value of <c>--checkpoint-volume</c>.</param>
    public static ImmutableArray<Volume> Parse(
        IEnumerable<string> texts, string? stateFolder, List<string> errors, string? forCheckpoints = null)
    {
        var volumes = new List<Volume>();
        foreach (var text in texts)
        {
            if (Parse(text) is not { } volume)
            {
                errors.Add($"--volume '{text}' is wrong; it takes NAME=/PATH[,ro][,teams=A+B].");
            }
            else if (volumes.Exists(other => other.Name == volume.Name))
            {
                errors.Add($"--volume '{volume.Name}' is given twice.");
            }
            else if ($"{stateFolder}/".StartsWith(volume.Path.TrimEnd('/') + "/", StringComparison.Ordinal))
            {
                errors.Add($"--volume '{volume.Name}' holds the agent's --state. Keep that on a local disk.");
            }
            else
            {
                volumes.Add(volume with { TakesCheckpoints = volume.Name == forCheckpoints });
            }
        }

        if (forCheckpoints is not null && !volumes.Exists(volume => volume.TakesCheckpoints && volume.IsWritable))
        {
            errors.Add($"--checkpoint-volume '{forCheckpoints}' must be the name of a --volume that is not read-only.");
        }

        return [.. volumes.OrderBy(volume => volume.Name, StringComparer.Ordinal)];
    }

    private static Volume? Parse(string text)
    {
        if (text.Split(',') is not [var first, .. var words] || first.Split('=', 2) is not [var name, ['/', ..] path])
        {
            return null;
        }

        var lists = words.Where(word => word != "ro").ToList();
        var teams = lists.SelectMany(word => word.Split('=', 2)[^1].Split('+')).Distinct().ToList();
        return lists.TrueForAll(word => word.StartsWith(TeamsWord, StringComparison.Ordinal))
            && teams.Append(name).All(part => MachineName.IsPart(part.TrimEnd('-')))
            ? new Volume(name, Normal(path), !words.Contains("ro"), [.. teams.Select(team => new TenantId(team))])
            : null;
    }

    private static string Normal(string path) =>
        System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path));
}
