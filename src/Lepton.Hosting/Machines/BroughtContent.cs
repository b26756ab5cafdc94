using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Which content each node has uploaded. To know the hash of something is not to have it.</summary>
internal sealed class BroughtContent(IBlobStore blobs, TimeProvider time)
{
    /// <summary>Uploads before this time were not noted.</summary>
    public DateTimeOffset Since { get; } =
        blobs.Notes.UploadersSince(time.GetUtcNow(), CancellationToken.None).AsTask().GetAwaiter().GetResult();

    /// <summary>Notes an upload durably, after the content itself is stored.</summary>
    public ValueTask Note(NodeId node, string sha256) =>
        blobs.Notes.AddUploader(sha256, node.Name, CancellationToken.None);

    public async ValueTask<bool> Has(NodeId node, string sha256, CancellationToken cancel) =>
        Sha256Hex.IsValid(sha256) && await blobs.Notes.HasUploader(sha256, node.Name, cancel);

    /// <summary>Forgets content that is gone.</summary>
    public ValueTask Sweep(CancellationToken cancel) => blobs.Notes.SweepUploaders(cancel);
}
