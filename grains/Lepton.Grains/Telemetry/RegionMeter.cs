using System.Diagnostics.Metrics;
using Lepton.Model;

namespace Lepton.Grains.Telemetry;

/// <summary>A process may carry several regions: each has a meter of its own, told apart by a tag.</summary>
public static class RegionMeter
{
    public const string Name = "Lepton";

    private const string Tag = "lepton.region";

    /// <summary>Under this name the spans of a region's jobs are heard.</summary>
    public static string TracesOf(RegionId region) => $"{Name}.{region}";

    public static Meter Of(RegionId region) => Of(region, null);

    /// <summary>The scope of its host tells the meter from that of another silo with the same region name.</summary>
    public static Meter Of(RegionId region, IMeterFactory? host) =>
        new(new MeterOptions(Name) { Tags = [new(Tag, region.Value)], Scope = host });

    /// <summary>False: the instrument counts for another region of the same process.</summary>
    public static bool IsOf(Instrument instrument, RegionId region) =>
        instrument.Meter.Name != Name || instrument.Meter.Tags is not { } tags || tags.All(t => t.Key != Tag || Equals(t.Value, region.Value));
}
