using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Lepton.Identity;

/// <summary>
/// The newest record of the fleet that this region has, in its file. A region that holds the organisation's
/// authority writes and signs it. Regions pass it on, so one that is cut off from the signer gets it all the same.
/// </summary>
public sealed class FleetBook
{
    private readonly string _path;
    private readonly Func<X509Certificate2Collection> _authorities;
    private readonly Lock _gate = new();
    private volatile Known _known = new(null, FleetRecord.None);

    /// <param name="path">Where the record lies.</param>
    /// <param name="authorities">Who may sign it.</param>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public FleetBook(string path, Func<X509Certificate2Collection> authorities)
    {
        (_path, _authorities) = (path, authorities);
        if (PrivateFile.Read(path) is not { } text) return;
        _known = Read(text) ?? throw new InvalidDataException(
            $"'{path}', which says who belongs to the fleet, is damaged. Remove it: "
            + "the region gets it again from the others.");
    }

    /// <summary>After a newer record was taken.</summary>
    public event Action? Changed;

    /// <summary>To pass on; null: there is none yet.</summary>
    public SignedFleet? Signed => _known.Signed;

    public FleetRecord Now => _known.Record;

    /// <summary>Takes a record that is newer and signed; any other changes nothing.</summary>
    /// <returns>False: the signature is wrong.</returns>
    public bool Take(SignedFleet said)
    {
        if (said.Read(_authorities()) is not { } record) return false;
        lock (_gate)
        {
            if (record.Number <= Now.Number) return true;
            Replace(said, record);
        }

        Changed?.Invoke();
        return true;
    }

    /// <summary>Takes a record in a region that holds the authority, without losing a change of its own.</summary>
    /// <returns>False: the signature is wrong.</returns>
    internal bool Merge(SignedFleet said, Authority organisation)
    {
        if (said.Record == Signed?.Record) return true;
        if (said.Read(_authorities()) is not { } theirs) return false;
        Change(organisation, own => FleetMerge.Of(own, theirs));
        return true;
    }

    /// <summary>Takes in what another silo of the region has heard.</summary>
    public void Refresh()
    {
        if (PrivateFile.Read(_path) is { } text && Read(text)?.Signed is { } said) Take(said);
    }

    /// <summary>Writes the next record, in the name of the organisation.</summary>
    public void Change(Authority organisation, Func<FleetRecord, FleetRecord> change)
    {
        Refresh();
        lock (_gate)
        {
            var next = change(Now);
            if (ReferenceEquals(next, Now)) return;
            Replace(SignedFleet.By(organisation, next), next);
        }

        Changed?.Invoke();
    }

    /// <summary>
    /// The first region's file lists regions too: what was edited there since the last start counts, and whoever has
    /// joined without standing there stays.
    /// </summary>
    public void TakeFile(Authority organisation, IReadOnlyList<FleetEntry> entries)
    {
        var path = $"{_path}.file";
        var type = FleetJson.Default.IReadOnlyListFleetEntry;
        var before = PrivateFile.Read(path) is { } text ? JsonSerializer.Deserialize(text, type) ?? [] : [];
        var gone = before.Select(entry => entry.Region).Except(entries.Select(entry => entry.Region)).ToList();
        Change(
            organisation,
            record => gone.Aggregate(record.With(entries.Except(before)), (next, region) => next.Without(region)));
        PrivateFile.Write(path, JsonSerializer.Serialize(entries, type));
    }

    private Known? Read(string text)
    {
        try
        {
            var said = JsonSerializer.Deserialize(text, FleetJson.Default.SignedFleet);
            return said?.Read(_authorities()) is { } record ? new Known(said, record) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private void Replace(SignedFleet said, FleetRecord record)
    {
        PrivateFile.Write(_path, JsonSerializer.Serialize(said, FleetJson.Default.SignedFleet));
        _known = new Known(said, record);
    }

    private sealed record Known(SignedFleet? Signed, FleetRecord Record);
}
