using System.Net;
using System.Runtime.CompilerServices;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>A bucket of S3, or of a server that speaks its protocol.</summary>
internal sealed class S3Store(StoreEntry entry, TimeProvider time) : IWritableStore
{
    /// <summary>S3 copies no more in one call.</summary>
    public const long CopyAtOnce = 5L << 30;

    /// <summary>Copying and joining parts take as long as the object is large.</summary>
    private static readonly TimeSpan s_slowCallLimit = TimeSpan.FromMinutes(30);

    /// <summary>The SDK's chain may ask a metadata service, so it is asked only at the first use.</summary>
    private readonly Lazy<AmazonS3Client> _client =
        new(() => Connect(entry, StoreFailures.CallLimit), LazyThreadSafetyMode.PublicationOnly);

    private readonly Lazy<AmazonS3Client> _patient =
        new(() => Connect(entry, s_slowCallLimit), LazyThreadSafetyMode.PublicationOnly);

    public Task<StoredObject?> Find(ObjectUri uri, CancellationToken cancel) => Call(
        async client =>
        {
            try
            {
                var found = await client.GetObjectMetadataAsync(uri.Bucket, uri.Key, cancel);

                // Of an object with Content-Encoding: gzip, some stores describe the unpacked content.
                if (found.Headers.ContentLength < 0 || found.ETag is ['W', '/', ..])
                {
                    return await FindInListing(client, uri, cancel);
                }

                return new StoredObject($"{uri}", found.ContentLength, ETags.Quoted(found.ETag))
                {
                    IsArchived = (IsArchive(found.StorageClass) || found.ArchiveStatus is not null)
                        && found.RestoreExpiration is null,
                };
            }
            catch (AmazonS3Exception missing) when (missing.StatusCode == HttpStatusCode.NotFound)
            {
                return null;
            }
        },
        cancel);

    public async IAsyncEnumerable<StoredObject> List(
        ObjectUri prefix, [EnumeratorCancellation] CancellationToken cancel)
    {
        var request = new ListObjectsV2Request { BucketName = prefix.Bucket, Prefix = prefix.Key };
        do
        {
            var page = await Call(client => client.ListObjectsV2Async(request, cancel), cancel);

            // Not every store knows this attribute, so only one that lists archived objects is asked for it.
            if (request.OptionalObjectAttributes is null
                && page.S3Objects?.Exists(each => IsArchive(each.StorageClass)) == true)
            {
                request.OptionalObjectAttributes = ["RestoreStatus"];
                page = await Call(client => client.ListObjectsV2Async(request, cancel), cancel);
            }

            foreach (var each in page.S3Objects ?? []) yield return Listed(prefix, each);
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    public Task<string> SignRead(ObjectUri uri, TimeSpan life, CancellationToken cancel) =>
        Call(client => client.GetPreSignedURLAsync(Signing(uri, HttpVerb.GET, life)), cancel);

    public Task<string?> SignVersion(StoredObject pinned, TimeSpan life, CancellationToken cancel) => Call(
        async client =>
        {
            var request = Signing(ObjectUri.Parse(pinned.Uri)!.Value, HttpVerb.GET, life);
            request.VersionId = await S3Versions.Readable(client, pinned, cancel);
            return request.VersionId is null ? null : await client.GetPreSignedURLAsync(request);
        },
        cancel);

    public Task Put(ObjectUri uri, byte[] content, CancellationToken cancel)
    {
        var request = new PutObjectRequest
        {
            BucketName = uri.Bucket,
            Key = uri.Key,
            InputStream = new MemoryStream(content),
            MD5Digest = Convert.ToBase64String(StoreWrites.ChecksumOf(content)),
            UseChunkEncoding = false,
        };
        var client = content.Length < UploadParts.DirectFrom ? _client : _patient;
        return Call(_ => client.Value.PutObjectAsync(request, cancel), cancel);
    }

    public async Task<string> BeginUpload(ObjectUri uri, CancellationToken cancel) =>
        (await Call(client => client.InitiateMultipartUploadAsync(uri.Bucket, uri.Key, cancel), cancel)).UploadId;

    public Task<string> SignPart(
        ObjectUri uri, string upload, int number, string md5, TimeSpan life, CancellationToken cancel)
    {
        var request = Signing(uri, HttpVerb.PUT, life);
        (request.UploadId, request.PartNumber, request.Headers.ContentMD5) = (upload, number, md5);
        return Call(client => client.GetPreSignedURLAsync(request), cancel);
    }

    public Task CompleteUpload(ObjectUri uri, string upload, IReadOnlyList<string> tags, CancellationToken cancel)
    {
        var request = new CompleteMultipartUploadRequest
        {
            BucketName = uri.Bucket,
            Key = uri.Key,
            UploadId = upload,
            PartETags = [.. tags.Select((tag, index) => new PartETag(index + 1, tag))],
        };
        return Call(_ => _patient.Value.CompleteMultipartUploadAsync(request, cancel), cancel);
    }

    public Task AbortUpload(ObjectUri uri, string upload, CancellationToken cancel) =>
        UnlessMissing(client => client.AbortMultipartUploadAsync(uri.Bucket, uri.Key, upload, cancel), cancel);

    public Task Copy(StoredObject source, ObjectUri target, CancellationToken cancel)
    {
        if (source.SizeBytes > CopyAtOnce) return CopyInParts(source, target, cancel);
        var from = ObjectUri.Parse(source.Uri)!.Value;
        return Call(
            _ => _patient.Value.CopyObjectAsync(from.Bucket, from.Key, target.Bucket, target.Key, cancel), cancel);
    }

    public async Task CopyInParts(StoredObject source, ObjectUri target, CancellationToken cancel)
    {
        const long PartBytes = 1L << 30;
        var (from, upload) = (ObjectUri.Parse(source.Uri)!.Value, await BeginUpload(target, cancel));
        var tags = new string[(source.SizeBytes + PartBytes - 1) / PartBytes];
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = cancel };
            await Parallel.ForAsync(0, tags.Length, options, async (index, stop) =>
            {
                var part = new CopyPartRequest
                {
                    SourceBucket = from.Bucket,
                    SourceKey = from.Key,
                    DestinationBucket = target.Bucket,
                    DestinationKey = target.Key,
                    UploadId = upload,
                    PartNumber = index + 1,
                    FirstByte = index * PartBytes,
                    LastByte = Math.Min((index + 1) * PartBytes, source.SizeBytes) - 1,
                };
                tags[index] = (await Call(_ => _patient.Value.CopyPartAsync(part, stop), stop)).ETag;
            });
            await CompleteUpload(target, upload, tags, cancel);
        }
        catch
        {
            await AbortUpload(target, upload, CancellationToken.None);
            throw;
        }
    }

    public Task Delete(ObjectUri uri, CancellationToken cancel) =>
        UnlessMissing(client => client.DeleteObjectAsync(uri.Bucket, uri.Key, cancel), cancel);

    /// <summary>A signed URL says https unless it is told otherwise.</summary>
    public GetPreSignedUrlRequest Signing(ObjectUri uri, HttpVerb verb, TimeSpan life) => new()
    {
        BucketName = uri.Bucket,
        Key = uri.Key,
        Verb = verb,
        Expires = (time.GetUtcNow() + life).UtcDateTime,
        Protocol = entry.Endpoint is { } url && new Uri(url).Scheme == "http" ? Protocol.HTTP : Protocol.HTTPS,
    };

    /// <summary>Makes a call of the SDK, and turns its failures into those of <see cref="IObjectStore"/>.</summary>
    public async Task<T> Call<T>(Func<IAmazonS3, Task<T>> call, CancellationToken cancel)
    {
        try
        {
            return await call(_client.Value);
        }
        catch (AmazonServiceException refused) when (StoreFailures.IsFinal((int)refused.StatusCode))
        {
            throw StoreFailures.Refused(entry, (int)refused.StatusCode, refused.ErrorCode, refused);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested
            && (silent is AmazonServiceException or AmazonClientException || StoreFailures.IsOfNetwork(silent)))
        {
            throw StoreFailures.Silent(entry, silent);
        }
        catch (Exception chain) when (entry.AccessKey is null && chain is not ObjectDisposedException
            && chain is InvalidOperationException or InvalidDataException or UnauthorizedAccessException
                or ArgumentException or ProcessAWSCredentialException)
        {
            throw new StoreRefusedException(
                $"The store {entry.Prefix} cannot be used: {chain.Message.Split('\n')[0].TrimEnd('.')}. "
                + "Check the silo's AWS variables and profile, or give the store keys.",
                chain);
        }
    }

    public void Dispose()
    {
        if (_client.IsValueCreated) _client.Value.Dispose();
        if (_patient.IsValueCreated) _patient.Value.Dispose();
    }

    private async Task UnlessMissing<T>(Func<IAmazonS3, Task<T>> call, CancellationToken cancel)
    {
        try
        {
            await Call(call, cancel);
        }
        catch (StoreRefusedException refused)
            when (refused.InnerException is AmazonS3Exception { StatusCode: HttpStatusCode.NotFound })
        {
            // It is gone already.
        }
    }

    /// <summary>A listing has the size and ETag of the stored bytes. A key is the first under its own prefix.</summary>
    private static async Task<StoredObject?> FindInListing(IAmazonS3 client, ObjectUri uri, CancellationToken cancel)
    {
        var request = new ListObjectsV2Request { BucketName = uri.Bucket, Prefix = uri.Key, MaxKeys = 1 };
        var page = await client.ListObjectsV2Async(request, cancel);
        return page.S3Objects?.Find(each => each.Key == uri.Key) is { } found ? Listed(uri, found) : null;
    }

    private static StoredObject Listed(ObjectUri within, S3Object listed)
    {
        var uri = within with { Key = listed.Key };
        return new($"{uri}", listed.Size ?? throw StoreFailures.NoSize(uri), ETags.Quoted(listed.ETag))
        {
            IsArchived = IsArchive(listed.StorageClass) && listed.RestoreStatus?.RestoreExpiryDate is null,
        };
    }

    private static bool IsArchive(S3StorageClass? kind) => kind?.Value is "GLACIER" or "DEEP_ARCHIVE";

    private static AmazonS3Client Connect(StoreEntry entry, TimeSpan limit)
    {
        var settings = new AmazonS3Config
        {
            // Some servers store the trailer with the SDK's default checksum as a part of the object.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            AllowAutoRedirect = false,
            MaxErrorRetry = 1,
            Timeout = limit,
        };
        if (entry.Endpoint is { } endpoint)
        {
            (settings.ServiceURL, settings.ForcePathStyle) = (endpoint, true);
            settings.AuthenticationRegion = entry.S3Region ?? RegionEndpoint.USEast1.SystemName;
        }
        else
        {
            settings.RegionEndpoint = entry.S3Region is { } region
                ? RegionEndpoint.GetBySystemName(region)
                : FallbackRegionFactory.GetRegionEndpoint() ?? RegionEndpoint.USEast1;
        }

        return entry is { AccessKey: { } id, SecretKey: { } secret }
            ? new AmazonS3Client(id.Reveal(), secret.Reveal(), settings)
            : new AmazonS3Client(settings);
    }
}
