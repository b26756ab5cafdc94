using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>The stores of the region file. Nothing outside of their prefixes is ever asked for or signed.</summary>
internal sealed class StoreSet(IReadOnlyList<StoreEntry> entries, string region, TimeProvider time) : IDisposable
{
    private readonly Dictionary<StoreName, IObjectStore> _stores =
        entries.ToDictionary(entry => entry.ToSettings(region), entry => Open(entry, time));

    public IReadOnlyDictionary<StoreName, IObjectStore> All => _stores;

    public static IObjectStore Open(StoreEntry entry, TimeProvider time) => entry.Root.Kind switch
    {
        StoreKind.S3 => new S3Store(entry, time),
        StoreKind.Azure => new AzureStore(entry, time),
        StoreKind.Hub => new HubStore(entry),
        _ => new WebStore(entry),
    };

    /// <summary>
    /// Returns null if the team may not use the object, whether it is another team's or in no store. Each object below
    /// a prefix is asked for by itself, because a longer prefix may be another team's.
    /// </summary>
    public (StoreName Name, IObjectStore Store)? For(TenantId team, ObjectUri uri) =>
        StoreName.Of(_stores.Keys, uri) is { } name && name.Takes(team) ? (name, _stores[name]) : null;

    public void Dispose()
    {
        foreach (var store in _stores.Values) store.Dispose();
    }
}
