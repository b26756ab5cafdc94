using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>The store has answered, and the same call will fail again. The message is for people.</summary>
internal sealed class StoreRefusedException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>One store of the region file, with its keys. It checks no team: <see cref="StoreSet"/> does.</summary>
/// <remarks>
/// Each call throws <see cref="StoreRefusedException"/>, or <see cref="Contracts.StoreUnavailableException"/> if it may
/// be repeated.
/// </remarks>
internal interface IObjectStore : IDisposable
{
    /// <summary>Returns null if there is no such object.</summary>
    Task<StoredObject?> Find(ObjectUri uri, CancellationToken cancel);

    /// <summary>Lists the objects below a prefix. Their keys are the store's, and need not be plain.</summary>
    IAsyncEnumerable<StoredObject> List(ObjectUri prefix, CancellationToken cancel);

    /// <summary>Makes a URL by which anybody can read this one object for a time, in any ranges.</summary>
    Task<string> SignRead(ObjectUri uri, TimeSpan life, CancellationToken cancel);

    /// <summary>Signs the version that has the object's ETag and size, whether it is current or not.</summary>
    /// <returns>Null if the store keeps no such version, or its keys may not list or read versions.</returns>
    Task<string?> SignVersion(StoredObject pinned, TimeSpan life, CancellationToken cancel) =>
        Task.FromResult<string?>(null);
}
