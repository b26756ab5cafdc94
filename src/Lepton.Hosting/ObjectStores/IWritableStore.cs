using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>A store that takes objects. Nodes send parts, and only the silo makes an object of them.</summary>
internal interface IWritableStore : IObjectStore
{
    /// <summary>Writes a small object in one call, with its checksum.</summary>
    Task Put(ObjectUri uri, byte[] content, CancellationToken cancel);

    /// <summary>Returns the store's name for the upload. Nothing is visible before it is completed.</summary>
    Task<string> BeginUpload(ObjectUri uri, CancellationToken cancel);

    /// <summary>Makes a URL to which anybody can PUT one part for a time, with its MD5 in <c>Content-MD5</c>.</summary>
    /// <param name="number">Parts count from 1.</param>
    /// <param name="md5">In base64.</param>
    Task<string> SignPart(
        ObjectUri uri, string upload, int number, string md5, TimeSpan life, CancellationToken cancel);

    /// <param name="tags">The ETag that the store gave for each part, in order; empty where it gave none.</param>
    Task CompleteUpload(ObjectUri uri, string upload, IReadOnlyList<string> tags, CancellationToken cancel);

    /// <summary>Drops the parts. An upload that is over or unknown is left as it is.</summary>
    Task AbortUpload(ObjectUri uri, string upload, CancellationToken cancel);

    /// <summary>Copies an object without its bytes leaving the store.</summary>
    Task Copy(StoredObject source, ObjectUri target, CancellationToken cancel);

    /// <summary>An object that is not there is no failure.</summary>
    Task Delete(ObjectUri uri, CancellationToken cancel);
}
