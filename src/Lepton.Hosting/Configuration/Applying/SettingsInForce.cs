using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>
/// A region's settings. The fleet's replace those of its file. What was applied to this region alone replaces both,
/// until the fleet's section is applied again.
/// </summary>
internal sealed class SettingsInForce
{
    private readonly RegionConfiguration _file;
    private readonly List<string> _errors = [], _drift = [];

    public SettingsInForce(RegionConfiguration file, AppliedRow applied, SettingsRecord record)
    {
        (_file, Applied, Record, Now) = (file, applied, record, AppliedSettings.Over(file, applied));
        var stated = record.Head is { } head && !file.IsSeatOnly ? SectionsOf(head).ToList() : [];
        Stated = [.. stated.Select(section => section.Name)];
        foreach (var name in Stated) Take(name);
    }

    public AppliedRow Applied { get; }

    public SettingsRecord Record { get; }

    public RegionConfiguration Now { get; private set; }

    /// <summary>The sections that the fleet states for this region.</summary>
    public IReadOnlyList<string> Stated { get; }

    /// <summary>Says for each section that differs from the version in force why it does.</summary>
    public IEnumerable<string> Deviations => _errors.Concat(_drift);

    /// <summary>The sections in which the fleet says something else than the region's file.</summary>
    public IEnumerable<string> Replaced =>
        SettingDifference.Between(_file, Now).Select(one => one.Path.Split('.', '[')[0]).Intersect(Stated);

    /// <summary>The sections that the fleet could state, and that this region sets for itself.</summary>
    public IEnumerable<string> Own => FleetSectionWriter.Of(Now).Parts.Select(part => part.Name).Except(Stated);

    /// <summary>Returns the settings with the newest version of a record.</summary>
    /// <exception cref="InvalidDataException">This region cannot use that version.</exception>
    public RegionConfiguration With(SettingsRecord record) => new SettingsInForce(_file, Applied, record) switch
    {
        { _errors: [] } next => next.Now,
        var next => throw FleetFile.Wrong(next._errors),
    };

    /// <summary>Says how the newest version of a record would weaken sign-in; null: it would not.</summary>
    public string? Weakening(SettingsRecord record)
    {
        if (Now.SignIn is not { Required: true } now) return null;
        if (With(record).SignIn is not { Required: true } next) return "callers would need no key";
        var known = now.Issuer?.Url == next.Issuer?.Url ? now.Issuer?.Grants ?? [] : [];
        return next.Issuer?.Grants.Except(known).FirstOrDefault(grant => grant.Group is null) is { } open
            ? $"all users of the issuer would be {open.Role}s of team {open.Team}"
            : null;
    }

    /// <summary>Reads a file for this region alone. The fleet's sections stay unless it changes them.</summary>
    /// <exception cref="InvalidDataException">The file has errors.</exception>
    public RegionConfiguration Read(string text)
    {
        var named = SettingsFile.Parse(text, "file").Root?.Names.Intersect(LiveSections.Names) ?? [];
        return Stated.Except(named).Aggregate(
            RegionConfigurationFile.ParseChange(text, "file", Now),
            (next, name) => FleetSectionReader.Copy(name, Now, next));
    }

    /// <summary>Returns the row in which the changed sections count as applied to this region alone.</summary>
    public AppliedRow Apply(RegionConfiguration next, DateTimeOffset at, string by) =>
        Applied.With(next, at, by, section => LiveSections.Of(Now, section.Name), Record.Head?.Number);

    private IEnumerable<(string Name, SpecNode? Value)> SectionsOf(SettingsVersion version) =>
        FleetFile.Of(version.Sections).For(_file.Region);

    private void Take(string name)
    {
        var fleets = Usable(name);
        var since = Record.Head!.Sections
            .Where(section => section.Name == name && (section.Region ?? _file.Region) == _file.Region)
            .Max(section => section.Since);
        var own = Applied.Sections.FirstOrDefault(section => section.Name == name && section.OverVersion >= since);
        if (own?.Applied is null || SettingDifference.Between(Now, fleets).Count == 0) Now = fleets;
        else _drift.Add($"{own.AppliedBy} has applied other {name} to it alone.");
    }

    /// <summary>A section that this region cannot use stays as in the last version that it can use.</summary>
    private RegionConfiguration Usable(string name)
    {
        foreach (var version in Record.Line)
        {
            if (SectionsOf(version).Where(section => section.Name == name).ToList() is not [var stated]) break;
            try
            {
                return FleetSectionReader.With(Now, name, stated.Value);
            }
            catch (InvalidDataException wrong)
            {
                var errors = wrong.Message.ReplaceLineEndings(" ");
                if (version == Record.Head) _errors.Add($"It cannot use the {name}. {errors}");
            }
        }

        return Now;
    }
}
