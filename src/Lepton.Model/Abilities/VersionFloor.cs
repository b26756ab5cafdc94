namespace Lepton.Model;

/// <summary>
/// The oldest release that may work beside this one. Older agents and regions are refused, so no other code has to
/// allow for them. Stores of all releases still open.
/// </summary>
internal static class VersionFloor
{
    /// <summary>A summary names no version, so a region is judged by an ability that came with the floor.</summary>
    private const string Mark = Ability.Update;

    private static readonly Version s_oldest = new(0, 6, 0);

    /// <summary>Why an agent is refused, and what to do. Null if it is not, or if its version is no number.</summary>
    public static string? Refusal(NodeId node, string agentVersion)
    {
        var release = agentVersion.AsSpan();
        if (release.IndexOfAny('+', '-') is >= 0 and var build) release = release[..build];
        return Version.TryParse(release, out var version) && version < s_oldest
            ? WithSteps($"The agent of {node} is of release {version}")
            : null;
    }

    /// <summary>Why a region is refused, and what to do. Null if it is not.</summary>
    public static string? Refusal(RegionId region, RegionSummary told) =>
        told.Abilities.AsSpan().Contains(Mark) ? null : WithSteps($"The silo of {region} is older than {s_oldest}");

    private static string WithSteps(string what) =>
        $"{what}, so it is refused. Upgrade it one release at a time: first to {s_oldest}, then to this release.";
}
