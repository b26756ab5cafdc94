using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>The sections of the version that a request asks for.</summary>
internal sealed record SettingsDraft(ImmutableArray<FleetSection> Sections, string? Note = null)
{
    /// <summary>The sections that each region keeps for itself, because they spell out credentials.</summary>
    public ImmutableArray<string> LeftOut { get; init; } = [];

    public static SettingsDraft RollBack(SettingsVersion to) =>
        new([.. to.Sections.Select(section => section with { Since = 0 })], $"rolled back to version {to.Number}");

    /// <summary>A section that the file no longer has gets its default, and not what a region's file says.</summary>
    public static SettingsDraft Replace(SettingsVersion? head, FleetFile file)
    {
        var removed = (head?.Sections ?? []).ExceptBy(file.Sections.Select(PathOf), PathOf);
        return new([.. file.Sections, .. removed.Select(section => section with { Json = null, Since = 0 })]);
    }

    /// <summary>The file's sections replace those of their names, with all their overrides.</summary>
    public static SettingsDraft Merge(SettingsVersion? head, FleetFile file)
    {
        var secret = file.Parts.Where(part => part.InlineCredentials.Any()).Select(part => part.Name).ToHashSet();
        var sections = file.Sections.RemoveAll(section => secret.Contains(section.Name));
        var kept = (head?.Sections ?? []).RemoveAll(old => sections.Any(section => section.Name == old.Name));
        return new([.. kept, .. sections]) { LeftOut = [.. secret] };
    }

    /// <summary>Names the sections that differ, as in <c>queues</c> or <c>regions.eu-west.prices</c>.</summary>
    public static ImmutableArray<string> Changed(SettingsVersion? before, ImmutableArray<FleetSection> after)
    {
        var (old, next) = ((before?.Sections ?? []).ToLookup(PathOf), after.ToLookup(PathOf));
        return
        [
            .. from path in next.Concat(old).Select(same => same.Key).Distinct()
               where !FleetFile.AreAlike(old[path].FirstOrDefault()?.Json, next[path].FirstOrDefault()?.Json)
               select path,
        ];
    }

    /// <summary>Names the sections that a version states, and this draft does not.</summary>
    public IEnumerable<string> Removed(SettingsVersion? head)
    {
        return Stated(head?.Sections ?? []).Except(Stated(Sections));

        static IEnumerable<string> Stated(ImmutableArray<FleetSection> sections) =>
            sections.Where(section => section.Json is not (null or "null")).Select(PathOf);
    }

    public static ImmutableArray<SettingsVersionDetail> History(SettingsRecord record)
    {
        var (lost, conflicts) = (record.Lost.ToList(), record.Conflicts.ToList());
        return
        [
            .. record.Versions.Select(version => new SettingsVersionDetail
            {
                Id = version.Id,
                Number = version.Number,
                State = version == record.Head ? SettingsVersionDetail.InForce
                    : lost.Contains(version) ? SettingsVersionDetail.Lost : SettingsVersionDetail.Replaced,
                IsConflict = conflicts.Contains(version),
                At = version.At,
                By = version.By,
                Region = version.Region,
                Note = version.Note,
                Sections = Changed(record.ParentOf(version), version.Sections),
            }),
        ];
    }

    private static string PathOf(FleetSection section) =>
        section.Region is null ? section.Name : $"regions.{section.Region}.{section.Name}";
}
