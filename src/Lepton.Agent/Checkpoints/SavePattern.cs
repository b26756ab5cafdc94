using System.Text.RegularExpressions;

namespace Lepton.Agent.Checkpoints;

/// <summary>Learns which files make up a save of a program, so that a pause between them is not its end.</summary>
/// <remarks>
/// Files are compared by their role: the name without its step number. A role that repeats begins the next save.
/// </remarks>
internal sealed partial class SavePattern
{
    /// <summary>Files that are this much older than the first of a save were written once, at the start.</summary>
    private const long SetupNanoseconds = 1_000_000_000;

    private readonly HashSet<string> _optional = new(StringComparer.Ordinal);
    private Dictionary<string, long> _current = new(StringComparer.Ordinal);
    private Dictionary<string, long> _previous = new(StringComparer.Ordinal);

    /// <summary>Whether there is an earlier save to compare with.</summary>
    public bool IsKnown => _previous.Count > 0;

    /// <summary>The time between the first and the last file of the previous save.</summary>
    public TimeSpan Duration =>
        IsKnown ? TimeSpan.FromMicroseconds((_previous.Values.Max() - _previous.Values.Min()) / 1000) : default;

    /// <summary>A role that the previous save had and this one lacks; null if there is none.</summary>
    /// <remarks>As many other files make up for it, because names may contain a hash.</remarks>
    public string? Lacking => Missing().Count() > _current.Keys.Count(IsNew) ? Missing().First() : null;

    /// <summary>Whether the save has begun a numbered folder, and that lacks a file of the previous one.</summary>
    public bool LacksInNumberedFolder => Lacking is not null && Missing().Select(Path.GetDirectoryName)
        .Intersect(_current.Keys.Select(Path.GetDirectoryName)).Any(folder => folder!.Contains('#'));

    public static bool IsTemporary(string name) => TemporaryName().IsMatch(name);

    /// <summary>Takes in the files that were written since the last pause. Returns true if a save has begun.</summary>
    public bool Take(IEnumerable<CheckpointPart> written)
    {
        var (hasBegun, before) = (false, "");
        foreach (var part in written.Where(part => !IsTemporary(part.Name)).OrderBy(part => part.State.WrittenAt))
        {
            var role = RoleOf(part.Name);
            if (role != before && _current.TryGetValue(role, out var first))
            {
                _optional.UnionWith([.. Missing()]);
                _previous = _current.Where(file => file.Value >= first - SetupNanoseconds).ToDictionary();
                (_current, hasBegun) = (new(StringComparer.Ordinal), true);
            }

            (_current[role], before) = (part.State.WrittenAt, role);
        }

        return hasBegun;
    }

    /// <summary>These files have turned out to be logs.</summary>
    public void Ignore(IEnumerable<CheckpointPart> logs) => _optional.UnionWith(logs.Select(log => RoleOf(log.Name)));

    /// <summary>Whether these files still include every role of the newest save.</summary>
    public bool IsIn(IEnumerable<CheckpointPart> parts) =>
        _current.Keys.Except(parts.Select(part => RoleOf(part.Name))).All(IsOptional);

    /// <summary>In a numbered folder, other numbers are those of shards. Elsewhere the name must say so.</summary>
    private static string RoleOf(string name)
    {
        var folder = name[..(name.LastIndexOf('/') + 1)];
        var steps = StepNumber().Matches(folder).Select(number => number.Value).ToList();
        var isFlat = steps.Count == 0 || name.EndsWith(".ckpt", StringComparison.Ordinal);
        return StepNumber().Replace(name, number => isFlat || steps.Contains(number.Value) ? "#" : number.Value);
    }

    private bool IsNew(string role) => !_previous.ContainsKey(role) && !IsOptional(role);

    private bool IsOptional(string role) =>
        _optional.Contains(role) || role.Contains("best", StringComparison.OrdinalIgnoreCase);

    private IEnumerable<string> Missing() =>
        _previous.Keys.Where(role => !_current.ContainsKey(role) && !IsOptional(role));

    [GeneratedRegex(
        @"(?<!\d|(shard|part|rank|-of|version|run|seed|fold)[-_.]?)\d+(?!\d|-of-)", RegexOptions.IgnoreCase)]
    private static partial Regex StepNumber();

    [GeneratedRegex(
        @"(^|/)\.?te?mp[-_.]|[-_.](te?mp|partial|incomplete)(/|$|[-_]?\d)|\.part$", RegexOptions.IgnoreCase)]
    private static partial Regex TemporaryName();
}
