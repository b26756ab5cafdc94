using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>The regions in which an artifact may be, as they travel in a header and stand in messages.</summary>
internal static class WithinNotes
{
    /// <summary>As in a header, and as people read it.</summary>
    public static string Words(ImmutableArray<RegionId> within) => within.IsEmpty ? "no region" : string.Join(", ", within);

    public static string Header(ImmutableArray<RegionId> within) => string.Join(',', within);

    /// <summary>What a header says; default where there is none.</summary>
    /// <exception cref="InvalidDataException">A name that is not one of a region.</exception>
    public static ImmutableArray<RegionId> Of(string? header)
    {
        if (header is null) return default;
        var names = header.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return [.. names.Select(name => name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            ? new RegionId(name)
            : throw new InvalidDataException($"\"{name}\" is not a valid region name. For example us-east."))];
    }
}
