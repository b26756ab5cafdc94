using System.Collections.Immutable;
using System.Globalization;

namespace Lepton.Model;

/// <summary>The recent versions of the fleet's settings. Two records that have merged each other are equal.</summary>
internal sealed class SettingsRecord
{
    public const int MostVersions = 50;

    /// <summary>The size of all versions, beyond which the oldest are forgotten.</summary>
    private const int MostCharacters = 2 << 20;

    private SettingsRecord(ImmutableArray<SettingsVersion> versions)
    {
        Versions = versions;
        State = Fnv.Of(string.Join(' ', versions.Select(version => version.Id)));
    }

    public static SettingsRecord Empty { get; } = new([]);

    /// <summary>The highest number comes first, and of equal numbers the later version.</summary>
    public ImmutableArray<SettingsVersion> Versions { get; }

    /// <summary>It is equal where the versions are.</summary>
    public ulong State { get; }

    /// <summary>The version in force, or null if the fleet has none.</summary>
    public SettingsVersion? Head => Versions.FirstOrDefault();

    /// <summary>The version in force, the one that it replaced, and so on.</summary>
    public IEnumerable<SettingsVersion> Line
    {
        get
        {
            for (var version = Head; version is not null; version = ParentOf(version)) yield return version;
        }
    }

    /// <summary>The versions that a concurrent one has overruled.</summary>
    public IEnumerable<SettingsVersion> Lost =>
        Versions.Except(Line).Where(version => version.Number >= Line.Last().Number);

    /// <summary>The lost versions of which no later version knew.</summary>
    public IEnumerable<SettingsVersion> Conflicts =>
        Lost.Where(lost => !Versions.Any(version => version.Parents.Contains(lost.Id)));

    public SettingsVersion? ParentOf(SettingsVersion version) =>
        Versions.FirstOrDefault(one => one.Id == version.Parents.FirstOrDefault() && one.Number < version.Number);

    /// <summary>Finds a version by its id, or by its number among those that have not lost.</summary>
    public SettingsVersion? Find(string name) => Versions.FirstOrDefault(version => version.Id == name)
        ?? Line.FirstOrDefault(version => version.Number.ToString(CultureInfo.InvariantCulture) == name);

    /// <summary>Returns this object if the versions add nothing to it.</summary>
    public SettingsRecord Merge(ImmutableArray<SettingsVersion> others)
    {
        if (others.IsDefaultOrEmpty) return this;
        var size = 0L;
        var merged = new SettingsRecord(
        [
            .. Versions.UnionBy(others, version => version.Id)
                .OrderByDescending(version => version.Number).ThenByDescending(version => version.At)
                .ThenBy(version => version.Id, StringComparer.Ordinal)
                .Take(MostVersions)
                .TakeWhile((version, index) =>
                    (size += version.Sections.Sum(one => one.Json?.Length ?? 0)) <= MostCharacters || index == 0),
        ]);
        return merged.State == State ? this : merged;
    }

    /// <summary>Makes the version that follows this record. Its sections without a number get its own.</summary>
    public SettingsVersion Next(
        IEnumerable<FleetSection> sections, DateTimeOffset at, string by, RegionId region, string? note = null)
    {
        var number = (Head?.Number ?? 0) + 1;
        ImmutableArray<FleetSection> numbered =
            [.. sections.Select(section => section.Since == 0 ? section with { Since = number } : section)];
        var hash = Fnv.Of(FormattableString.Invariant($"{number} {at.UtcTicks} {region} {string.Join(' ', numbered)}"));
        return new()
        {
            Id = (hash >> 16).ToString("x12", CultureInfo.InvariantCulture),
            Number = number,
            Parents = [.. Versions.Take(1).Concat(Conflicts).Select(version => version.Id)],
            At = at,
            By = by,
            Region = region.Value,
            Note = note,
            Sections = numbered,
        };
    }
}
