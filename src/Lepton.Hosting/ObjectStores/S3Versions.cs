using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>Finds the version of an S3 object that has a pinned ETag and size.</summary>
internal static class S3Versions
{
    /// <summary>Returns its id, or null if there is none that the client may list and read.</summary>
    public static async Task<string?> Readable(IAmazonS3 client, StoredObject pinned, CancellationToken cancel)
    {
        var uri = ObjectUri.Parse(pinned.Uri)!.Value;
        var pages = client.Paginators.ListVersions(new() { BucketName = uri.Bucket, Prefix = uri.Key });
        try
        {
            // A key is the first under its own prefix.
            var found = await pages.Versions.Where(version => version.IsDeleteMarker != true)
                .TakeWhile(version => version.Key == uri.Key)
                .FirstOrDefaultAsync(IsPinned, cancel);
            if (found?.VersionId is not { Length: > 0 } id) return null;
            await client.GetObjectMetadataAsync(uri.Bucket, uri.Key, id, cancel);
            return id;
        }
        catch (AmazonServiceException refused)
            when (refused is AmazonUnmarshallingException || StoreFailures.IsUnsupported((int)refused.StatusCode))
        {
            return null;
        }

        bool IsPinned(S3ObjectVersion one) => one.Size == pinned.SizeBytes && ETags.Quoted(one.ETag) == pinned.Version;
    }
}
