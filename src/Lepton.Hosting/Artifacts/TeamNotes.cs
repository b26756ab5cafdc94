using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>The teams that have an artifact, as they travel in a header.</summary>
internal static class TeamNotes
{
    /// <summary>As in a header.</summary>
    public static string Header(ImmutableArray<TenantId> teams) => string.Join(',', teams);

    /// <summary>What a header says; default where there is none.</summary>
    /// <exception cref="InvalidDataException">A name that is not one of a team: it becomes that of a file.</exception>
    public static ImmutableArray<TenantId> Of(string? header)
    {
        if (header is null) return default;
        var names = header.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return [.. names.Select(Named)];
    }

    /// <exception cref="InvalidDataException">Not the name of a team.</exception>
    public static TenantId Named(string name) => RegionConfigurationValidator.IsName(name)
        ? new TenantId(name)
        : throw new InvalidDataException(
            $"\"{name}\" is not a valid team name. "
            + "Use lower-case letters, digits and '-', at most 40, a letter first.");
}
