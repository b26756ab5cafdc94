using System.Net;
using System.Runtime.CompilerServices;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>A bucket of S3, or of a server that speaks its protocol.</summary>
internal sealed class S3Store(StoreEntry entry, TimeProvider time) : IObjectStore
{
    /// <summary>The SDK's chain may ask a metadata service, so it is asked only at the first use.</summary>
    private readonly Lazy<AmazonS3Client> _client = new(() => Connect(entry), LazyThreadSafetyMode.PublicationOnly);

    public Task<StoredObject?> Find(ObjectUri uri, CancellationToken cancel) => Call(
        async client =>
        {
            try
            {
                var found = await client.GetObjectMetadataAsync(uri.Bucket, uri.Key, cancel);
                return new StoredObject($"{uri}", found.ContentLength, ETags.Quoted(found.ETag));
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
            foreach (var each in page.S3Objects ?? [])
            {
                yield return new($"{prefix with { Key = each.Key }}", each.Size ?? 0, ETags.Quoted(each.ETag));
            }

            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    public Task<string> SignRead(ObjectUri uri, TimeSpan life, CancellationToken cancel) =>
        Call(client => client.GetPreSignedURLAsync(Signing(uri, HttpVerb.GET, life)), cancel);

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
    }

    public void Dispose()
    {
        if (_client.IsValueCreated) _client.Value.Dispose();
    }

    private static AmazonS3Client Connect(StoreEntry entry)
    {
        var settings = new AmazonS3Config
        {
            // Some servers store the trailer with the SDK's default checksum as a part of the object.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            AllowAutoRedirect = false,
            MaxErrorRetry = 1,
            Timeout = StoreFailures.CallLimit,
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
