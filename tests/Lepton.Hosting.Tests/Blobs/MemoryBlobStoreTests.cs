namespace Lepton.Hosting.Tests;

/// <summary>A store without a folder keeps the contract, so nothing above the seam needs one.</summary>
public sealed class MemoryBlobStoreTests : BlobStoreContract
{
    private protected override IBlobStore Blobs { get; } = new MemoryBlobStore();
}
