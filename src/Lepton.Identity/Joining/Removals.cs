using System.Collections.Frozen;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Lepton.Identity;

/// <summary>
/// The newest list of removed regions that this region has heard of, in its file. The organisation's authority signs it, and regions pass it on: so
/// one that is cut off from the signer learns of it all the same.
/// </summary>
public sealed class Removals
{
    private readonly string _path;
    private readonly X509Certificate2Collection _authorities;
    private readonly Lock _gate = new();
    private volatile Known _known;

    /// <param name="path">Where the list lies.</param>
    /// <param name="authorities">Who may sign it.</param>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public Removals(string path, X509Certificate2Collection authorities)
    {
        (_path, _authorities, _known) = (path, authorities, new Known(null, new RemovalList(0, [])));
        if (PrivateFile.Read(path) is not { } text) return;
        _known = Read(text) ?? throw new InvalidDataException(
            $"'{path}', which says which regions were removed, is damaged. Remove it: "
            + "the region gets it again from the others.");
    }

    /// <summary>After certificates of this region or witness were taken back.</summary>
    public event Action<MachineName>? Removed;

    /// <summary>To pass on; null: nobody was removed yet.</summary>
    public SignedRemovals? Signed => _known.Signed;

    public long Number => _known.List.Number;

    /// <summary>Asked for every connection and request of a region.</summary>
    public bool Holds(X509Certificate2 certificate) => _known is { Signed: not null } known
        && (known.Keys.Contains(Fingerprints.OfKey(certificate))
            || (MachineName.Of(certificate) is { IsLocal: false } name
                && Generation.Of(certificate) < known.List.GenerationOf(name.Region)));

    /// <summary>The generation of the certificate that a region gets when it joins now.</summary>
    internal int GenerationOf(string region) => _known.List.GenerationOf(region);

    /// <summary>
    /// Takes a list in a region that holds the authority. Two such regions may have revoked different certificates
    /// while they were cut off from each other; then this one signs a list with both.
    /// </summary>
    /// <returns>False: the signature is wrong.</returns>
    internal bool Merge(SignedRemovals said, Authority organisation, DateTimeOffset now)
    {
        if (said.List == Signed?.List) return true;
        if (said.Read(_authorities) is not { } theirs) return false;
        lock (_gate)
        {
            var own = _known.List;
            if (theirs.Number > own.Number && theirs.Covers(own, now)) Replace(said, theirs);
            else if (theirs.Number > own.Number || !own.Covers(theirs, now)) Sign(organisation, own.Merge(theirs, now));
            else if (theirs.Number == own.Number && !theirs.Covers(own, now)) Sign(organisation, own.With([], now));
        }

        return true;
    }

    /// <summary>Revokes all certificates that a region has now, whoever has signed them.</summary>
    /// <param name="keys">Those that are known here: a certificate from 0.1.0 has no generation.</param>
    internal void Revoke(Authority organisation, string region, IEnumerable<RemovedKey> keys, DateTimeOffset now)
    {
        Refresh();
        lock (_gate)
        {
            Sign(organisation, _known.List.With(keys, now).From([new(region, GenerationOf(region) + 1)]));
        }
    }

    /// <summary>Takes a list that is newer and signed; any other changes nothing.</summary>
    /// <returns>False: the signature is wrong.</returns>
    public bool Take(SignedRemovals said)
    {
        if (said.Read(_authorities) is not { } list) return false;
        lock (_gate)
        {
            if (list.Number <= Number) return true;
            Replace(said, list);
        }

        return true;
    }

    /// <summary>Takes in what another silo of the region has heard.</summary>
    public void Refresh()
    {
        if (PrivateFile.Read(_path) is { } text && Read(text)?.Signed is { } said) Take(said);
    }

    /// <summary>Takes certificates back, in the name of the organisation.</summary>
    public void Add(Authority organisation, IReadOnlyList<RemovedKey> keys, DateTimeOffset now)
    {
        if (keys.Count == 0) return;
        Refresh();
        lock (_gate)
        {
            Sign(organisation, _known.List.With(keys, now));
        }
    }

    private void Sign(Authority organisation, RemovalList next) => Replace(SignedRemovals.By(organisation, next), next);

    private Known? Read(string text)
    {
        try
        {
            var said = JsonSerializer.Deserialize(text, RemovalJson.Default.SignedRemovals);
            return said?.Read(_authorities) is { } list ? new Known(said, list) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private void Replace(SignedRemovals said, RemovalList list)
    {
        PrivateFile.Write(_path, JsonSerializer.Serialize(said, RemovalJson.Default.SignedRemovals));
        var before = _known;
        _known = new Known(said, list);
        var byKey = list.Keys.Where(key => !before.Keys.Contains(key.Key))
            .Select(key => MachineName.Parse(key.HostName))
            .OfType<MachineName>()
            .ToList();
        var byGeneration = from region in list.Generations?.Keys ?? []
                           where list.GenerationOf(region) > before.List.GenerationOf(region)
                           where !byKey.Exists(name => name.Region == region)
                           from role in new[] { MachineRole.Region, MachineRole.Witness }
                           select new MachineName(role, region);
        foreach (var name in byKey.Union(byGeneration)) Removed?.Invoke(name);
    }

    private sealed record Known(SignedRemovals? Signed, RemovalList List)
    {
        public FrozenSet<string> Keys { get; } = List.Keys.Select(key => key.Key).ToFrozenSet();
    }
}
