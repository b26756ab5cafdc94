using System.Runtime.CompilerServices;
using Azure;
using Azure.Identity;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Azure.Storage.Sas;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>A container of Azure Blob Storage.</summary>
internal sealed class AzureStore(StoreEntry entry, TimeProvider time) : IWritableStore
{
    private static readonly TimeSpan s_delegationLife = TimeSpan.FromDays(1);

    private readonly BlobServiceClient _service = Connect(entry);
    private volatile UserDelegationKey? _delegation;

    public BlobContainerClient Container => _service.GetBlobContainerClient(entry.Root.Bucket);

    public Task<StoredObject?> Find(ObjectUri uri, CancellationToken cancel) => Call(
        async () =>
        {
            try
            {
                var found = (await Container.GetBlobClient(uri.Key).GetPropertiesAsync(null, cancel)).Value;
                if (IsFolder(found.Metadata)) return null;
                return new StoredObject($"{uri}", found.ContentLength, ETags.Quoted($"{found.ETag}"))
                {
                    IsArchived = found.AccessTier == nameof(AccessTier.Archive),
                };
            }
            catch (RequestFailedException missing) when (missing.Status == 404)
            {
                return null;
            }
        },
        cancel);

    public async IAsyncEnumerable<StoredObject> List(
        ObjectUri prefix, [EnumeratorCancellation] CancellationToken cancel)
    {
        var blobs = Container.GetBlobsAsync(BlobTraits.Metadata, BlobStates.None, prefix.Key, cancel);
        await using var pages = blobs.AsPages().GetAsyncEnumerator(cancel);
        while (await Call(() => pages.MoveNextAsync().AsTask(), cancel))
        {
            foreach (var blob in pages.Current.Values.Where(blob => !IsFolder(blob.Metadata)))
            {
                var (uri, known) = (prefix with { Key = blob.Name }, blob.Properties);
                var size = known.ContentLength ?? throw StoreFailures.NoSize(uri);
                yield return new StoredObject($"{uri}", size, ETags.Quoted($"{known.ETag}"))
                {
                    IsArchived = known.AccessTier == AccessTier.Archive,
                };
            }
        }
    }

    public Task<string> SignRead(ObjectUri uri, TimeSpan life, CancellationToken cancel) =>
        Sign(uri, BlobSasPermissions.Read, life, cancel);

    public async Task<string?> SignVersion(StoredObject pinned, TimeSpan life, CancellationToken cancel) =>
        await Call(() => ReadableVersion(pinned, cancel), cancel) is { } blob
            ? await Sign(blob, BlobSasPermissions.Read, life, cancel)
            : null;

    public Task Put(ObjectUri uri, byte[] content, CancellationToken cancel)
    {
        var options = new BlobUploadOptions
        {
            TransferValidation = new() { ChecksumAlgorithm = StorageChecksumAlgorithm.MD5 },
        };
        var blob = Container.GetBlobClient(uri.Key);
        return Call(() => blob.UploadAsync(new BinaryData(content), options, cancel), cancel);
    }

    /// <summary>Azure knows no uploads, only blocks. Their ids keep those of two uploads apart.</summary>
    public Task<string> BeginUpload(ObjectUri uri, CancellationToken cancel) => Task.FromResult($"{Guid.NewGuid():N}");

    public async Task<string> SignPart(
        ObjectUri uri, string upload, int number, string md5, TimeSpan life, CancellationToken cancel) =>
        $"{await Sign(uri, BlobSasPermissions.Write, life, cancel)}&comp=block"
        + $"&blockid={Uri.EscapeDataString(BlockId(upload, number))}";

    public Task CompleteUpload(ObjectUri uri, string upload, IReadOnlyList<string> tags, CancellationToken cancel)
    {
        var blocks = Enumerable.Range(1, tags.Count).Select(number => BlockId(upload, number));
        return Call(() => Container.GetBlockBlobClient(uri.Key).CommitBlockListAsync(blocks, new(), cancel), cancel);
    }

    /// <summary>Blocks go only with their blob, so an empty one is made where there is none.</summary>
    public async Task AbortUpload(ObjectUri uri, string upload, CancellationToken cancel)
    {
        if (await Find(uri, cancel) is not null) return;
        var blob = Container.GetBlockBlobClient(uri.Key);
        var ifNew = new CommitBlockListOptions { Conditions = new() { IfNoneMatch = ETag.All } };
        var empty = (await Call(() => blob.CommitBlockListAsync([], ifNew, cancel), cancel)).Value;
        await Call(() => blob.DeleteIfExistsAsync(default, new() { IfMatch = empty.ETag }, cancel), cancel);
    }

    public async Task Copy(StoredObject source, ObjectUri target, CancellationToken cancel)
    {
        var from = new Uri(await SignRead(ObjectUri.Parse(source.Uri)!.Value, TimeSpan.FromHours(12), cancel));
        var blob = Container.GetBlobClient(target.Key);
        await Call(() => blob.StartCopyFromUriAsync(from, new BlobCopyFromUriOptions(), cancel), cancel);
        while (true)
        {
            var status = (await Call(() => blob.GetPropertiesAsync(null, cancel), cancel)).Value.BlobCopyStatus;
            if (status is null or CopyStatus.Success) return;
            if (status != CopyStatus.Pending)
            {
                throw StoreFailures.Silent(entry, new IOException($"its copy to {target} has ended as {status}"));
            }

            await Task.Delay(TimeSpan.FromSeconds(1), time, cancel);
        }
    }

    public Task Delete(ObjectUri uri, CancellationToken cancel) =>
        Call(() => Container.GetBlobClient(uri.Key).DeleteIfExistsAsync(cancellationToken: cancel), cancel);

    public Task<string> Sign(ObjectUri uri, BlobSasPermissions rights, TimeSpan life, CancellationToken cancel) =>
        Sign(Container.GetBlobClient(uri.Key), rights, life, cancel);

    /// <summary>Without the account's key, the signature is made with a key that the service lends.</summary>
    private Task<string> Sign(
        BlobClient blob, BlobSasPermissions rights, TimeSpan life, CancellationToken cancel) => Call(
        async () =>
        {
            var until = time.GetUtcNow() + life;
            if (blob.CanGenerateSasUri) return blob.GenerateSasUri(rights, until).AbsoluteUri;
            var key = _delegation;
            if (!(key?.SignedExpiresOn >= until))
            {
                _delegation = key = await _service.GetUserDelegationKeyAsync(null, until + s_delegationLife, cancel);
            }

            return blob.GenerateUserDelegationSasUri(rights, until, key).AbsoluteUri;
        },
        cancel);

    /// <summary>Makes a call of the SDK, and turns its failures into those of <see cref="IObjectStore"/>.</summary>
    public async Task<T> Call<T>(Func<Task<T>> call, CancellationToken cancel)
    {
        try
        {
            return await call();
        }
        catch (RequestFailedException refused) when (StoreFailures.IsFinal(refused.Status))
        {
            throw StoreFailures.Refused(entry, refused.Status, refused.ErrorCode, refused);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested && (StoreFailures.IsOfNetwork(silent)
            || silent is RequestFailedException or AggregateException or AuthenticationFailedException))
        {
            throw StoreFailures.Silent(entry, silent);
        }
    }

    public void Dispose()
    {
    }

    private async Task<BlobClient?> ReadableVersion(StoredObject pinned, CancellationToken cancel)
    {
        var key = ObjectUri.Parse(pinned.Uri)!.Value.Key;
        try
        {
            var found = await Container.GetBlobsAsync(BlobTraits.None, BlobStates.Version, key, cancel)
                .TakeWhile(version => version.Name == key)
                .FirstOrDefaultAsync(version => ETags.Quoted($"{version.Properties.ETag}") == pinned.Version, cancel);
            if (found?.VersionId is not { } id) return null;
            var blob = Container.GetBlobClient(key).WithVersion(id);
            await blob.GetPropertiesAsync(null, cancel);
            return blob;
        }
        catch (RequestFailedException refused) when (StoreFailures.IsUnsupported(refused.Status))
        {
            return null;
        }
    }

    /// <summary>An account with a hierarchical namespace shows its folders as empty blobs.</summary>
    private static bool IsFolder(IDictionary<string, string>? metadata) => metadata?.Any(pair =>
        pair.Key.Equals("hdi_isfolder", StringComparison.OrdinalIgnoreCase)
        && pair.Value.Equals("true", StringComparison.OrdinalIgnoreCase)) == true;

    /// <summary>All ids of a blob must be equally long.</summary>
    private static string BlockId(string upload, int number) =>
        Convert.ToBase64String(System.Text.Encoding.ASCII.GetBytes($"{upload}{number:D7}"));

    private static BlobServiceClient Connect(StoreEntry entry)
    {
        var options = new BlobClientOptions { Retry = { MaxRetries = 1, NetworkTimeout = StoreFailures.CallLimit } };
        var endpoint = new Uri(entry.Endpoint!);
        return entry is { AccessKey: { } account, SecretKey: { } key }
            ? new BlobServiceClient(endpoint, new StorageSharedKeyCredential(account.Reveal(), key.Reveal()), options)
            : new BlobServiceClient(endpoint, new DefaultAzureCredential(), options);
    }
}
