using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Lepton.Identity;

/// <summary>A region or witness of the organisation.</summary>
/// <param name="Region">Its name.</param>
/// <param name="Address">Where people and machines reach it.</param>
public sealed record FleetEntry(string Region, Uri Address)
{
    /// <summary>Labels that <c>placement.residency</c> of a job may name.</summary>
    public IReadOnlyList<string> Residency { get; init; } = [];

    /// <summary>A witness: it only votes for the coordinator.</summary>
    public bool SeatOnly { get; init; }

    public bool Equals(FleetEntry? other) => other is not null && Region == other.Region && Address == other.Address
        && SeatOnly == other.SeatOnly && Residency.SequenceEqual(other.Residency);

    public override int GetHashCode() => HashCode.Combine(Region, Address, SeatOnly, Residency.Count);
}

/// <summary>Who belongs to the fleet. The higher number is the newer record.</summary>
/// <param name="Regions">By name.</param>
public sealed record FleetRecord(long Number, IReadOnlyList<FleetEntry> Regions)
{
    public static readonly FleetRecord None = new(0, []);

    /// <summary>
    /// For each region, the number of the record that last added, changed or removed it. Null: a silo of version 0.1.0
    /// wrote the record.
    /// </summary>
    public IReadOnlyDictionary<string, long>? Changes { get; init; }

    /// <summary>When each former region was removed.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset>? RemovedAt { get; init; }

    public FleetEntry? Find(string region) => Regions.FirstOrDefault(entry => entry.Region == region);

    /// <summary>The next record, in which these stand as they are here; the same one when nothing changes.</summary>
    public FleetRecord With(IEnumerable<FleetEntry> entries)
    {
        var next = Regions.ToDictionary(entry => entry.Region, StringComparer.Ordinal);
        foreach (var entry in entries) next[entry.Region] = entry;
        return Next([.. next.Values]);
    }

    public FleetRecord Without(string region) => Next([.. Regions.Where(entry => entry.Region != region)]);

    /// <summary>The next record, which lacks the region and says since when.</summary>
    internal FleetRecord Without(string region, DateTimeOffset at) => Find(region) is null ? this : Without(region) with
    {
        RemovedAt = new Dictionary<string, DateTimeOffset>(RemovedAt?.ToDictionary() ?? []) { [region] = at },
    };

    private FleetRecord Next(IEnumerable<FleetEntry> regions)
    {
        var sorted = regions.OrderBy(entry => entry.Region, StringComparer.Ordinal).ToList();
        if (sorted.SequenceEqual(Regions)) return this;
        var changes = new SortedDictionary<string, long>(Changes?.ToDictionary() ?? [], StringComparer.Ordinal);
        foreach (var entry in sorted.Except(Regions).Concat(Regions.Except(sorted))) changes[entry.Region] = Number + 1;
        return new FleetRecord(Number + 1, sorted) { Changes = changes, RemovedAt = RemovedAt };
    }
}

/// <summary>A record as regions pass it on: whoever brings it, it counts by its signature.</summary>
/// <param name="Record">The <see cref="FleetRecord"/> as JSON, as it was signed.</param>
public sealed record SignedFleet(string Record, byte[] Signature)
{
    /// <summary>GET, for machines: the newest record that a region has, behind the number <c>after</c>, or 204.</summary>
    public const string Route = "machines/fleet";

    /// <summary>What the authority signs here is good for nothing else.</summary>
    private const string Purpose = "lepton: the fleet\n";

    public static SignedFleet By(Authority organisation, FleetRecord record)
    {
        var text = JsonSerializer.Serialize(record, FleetJson.Default.FleetRecord);
        return new SignedFleet(text, organisation.SignText(Purpose + text));
    }

    /// <summary>Null: none of these authorities has signed it.</summary>
    public FleetRecord? Read(X509Certificate2Collection authorities)
    {
        if (!authorities.Any(root => Authority.HasSigned(root, Purpose + Record, Signature))) return null;
        try
        {
            return JsonSerializer.Deserialize(Record, FleetJson.Default.FleetRecord);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(FleetRecord))]
[JsonSerializable(typeof(SignedFleet))]
[JsonSerializable(typeof(IReadOnlyList<FleetEntry>))]
public sealed partial class FleetJson : JsonSerializerContext;
