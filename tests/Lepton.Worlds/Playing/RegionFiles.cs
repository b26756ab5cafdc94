using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Server;
using Lepton.Simulation.World;
using Lepton.Specs;

namespace Lepton.Worlds.Playing;

/// <summary>The settings of a simulated region, which the product's code reads and changes.</summary>
internal sealed class RegionFiles(RegionConfiguration configuration, Silo silo) : IRegionSettings, IFleetSettings
{
    private SettingsInForce _inForce =
        new(configuration, AppliedSettings.AtStart(configuration, null).Row, SettingsRecord.Empty);

    /// <summary>These are the regions of <c>lepton up</c>, so that a world also runs on a local fleet.</summary>
    public static IReadOnlyList<string> Names { get; } = ["us-east", "eu-west", "ap-south"];

    /// <summary>The regions that have joined.</summary>
    public IReadOnlyList<FleetMember> Members { get; private set; } = configuration.Fleet;

    public RegionConfiguration Now => _inForce.Now with { Fleet = Members };

    public SettingsRecord Record => _inForce.Record;

    public SettingsRecord Stored => SettingsRecord.Empty.Merge(
        (silo.Disk.Read(AccessRow.KeyOf(silo.Region))?.Value.Row as AccessRow)?.Settings ?? default);

    public FleetFile InForce => FleetSectionWriter.Of(Now);

    public static ImmutableDictionary<RegionId, ImmutableArray<string>> ResidencyLabels(IEnumerable<string> fleet) =>
        fleet.ToImmutableDictionary(name => new RegionId(name), name => ImmutableArray.Create(LabelOf(name)));

    /// <exception cref="InvalidDataException">The file has errors.</exception>
    public static RegionConfiguration Parse(JsonObject sections, string region, IEnumerable<string> fleet)
    {
        var file = sections.DeepClone();
        var members = fleet.Select((name, index) => new JsonObject
        {
            ["region"] = name,
            ["https"] = $"https://127.0.0.1:{15_900 + index}/",
            ["residency"] = new JsonArray(LabelOf(name)),
        });
        (file["region"], file["dataFolder"], file["fleet"]) = (region, "data", new JsonArray([.. members]));
        return RegionConfigurationFile.Parse(file.ToJsonString(), "file");
    }

    /// <summary>Names what differs in regions that have nothing but the adopted settings of these files.</summary>
    public static IEnumerable<string> LostByAdoption(IReadOnlyList<RegionConfiguration> files)
    {
        var text = FleetAdoption.Of([.. files.Select(file => (file.Region, FleetSectionWriter.Of(file)))]).ToYaml();
        var version = SettingsRecord.Empty.Next(FleetFile.Parse(text).Sections, default, "ann", files[0].Id);
        var record = SettingsRecord.Empty.Merge([version]);
        return from file in files
               let bare = FleetSections.Names.Aggregate(file, (one, name) => FleetSectionReader.With(one, name, null))
               let adopted = new SettingsInForce(bare, new() { Region = file.Id }, record)
               from difference in SettingDifference.Between(file, adopted.Now)
               select difference.Path;
    }

    public (SettingsChange Change, RegionSettings Next) Read(string file) => Compare(Changed(file));

    public (SettingsChange Change, RegionSettings Next) Read(SettingsRecord next) => Compare(_inForce.With(next));

    public string? Weakening(SettingsRecord next) => _inForce.Weakening(next);

    public void Check(FleetFile file) => FleetSectionReader.Check(file);

    public Task Apply(string file, string by, CancellationToken cancel)
    {
        _inForce = new(configuration, _inForce.Apply(Changed(file), default, by), Record);
        Tell();
        return Task.CompletedTask;
    }

    /// <remarks>Unlike a silo, it keeps no copy beside its store. So a restore takes its settings back.</remarks>
    public (IEnumerable<string> Deviations, IEnumerable<string> Own) Follow(SettingsRecord record)
    {
        if (record.State != Record.State)
        {
            _inForce = new(configuration, AppliedUpTo(record.Head?.Number ?? 0), record);
            Tell();
        }

        return (_inForce.Deviations, _inForce.Own);
    }

    /// <summary>A restore that loses a version also loses what was applied over it, as in a silo.</summary>
    private AppliedRow AppliedUpTo(long version) => _inForce.Applied with
    {
        Sections =
        [
            .. _inForce.Applied.Sections
                .Select(one => one.OverVersion > version ? one with { Applied = null, OverVersion = null } : one),
        ],
    };

    /// <summary>The fleet has only the first regions of the file.</summary>
    public void Admit(int regions)
    {
        Members = [.. configuration.Fleet.Take(regions)];
        Tell();
    }

    private static string LabelOf(string region) => region == Names[0] ? "us" : "eu";

    private void Tell()
    {
        silo.File = Now.ToSettings();
        silo.Follow();
    }

    private (SettingsChange Change, RegionSettings Next) Compare(RegionConfiguration next)
    {
        var changes = SettingDifference.Between(_inForce.Now, next)
            .Select(one => new SettingDetail { Field = one.Path, NeedsRestart = !one.IsLive });
        return (new() { Region = Now.Region, Changes = [.. changes] }, (next with { Fleet = Members }).ToSettings());
    }

    private RegionConfiguration Changed(string file)
    {
        try
        {
            return _inForce.Read(file);
        }
        catch (InvalidDataException wrong)
        {
            throw LeptonException.Of(ProblemCodes.InvalidSpec, wrong.Message, inner: wrong);
        }
    }
}
