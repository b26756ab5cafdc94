using System.Globalization;

namespace Lepton.Contracts;

/// <summary>How nodes and silos transfer a large artifact in parallel ranges.</summary>
internal static class RangeRoutes
{
    public const long RangeBytes = 8 << 20;

    /// <summary>A smaller artifact is downloaded in one request.</summary>
    public const long LargeBytes = 2 * RangeBytes;

    /// <summary>The caller checks the hash. It takes the size of a large artifact, and then asks for ranges.</summary>
    public const string InRanges = "ranges=true";

    /// <summary>A signed URL of another region's bucket will do.</summary>
    public const string AnyBucket = "anyBucket=true";

    public const string SizeHeader = "Lepton-Size";

    /// <summary>On an answer: the content comes from another region.</summary>
    public const string RemoteHeader = "Lepton-Remote";

    /// <summary>With an offset, it takes the rest of that range. Without, it tells what is missing.</summary>
    public const string Upload = UploadRoutes.Upload + "/ranges";

    /// <summary>The size of an artifact that is to be asked for in ranges; null for any other answer.</summary>
    public static long? SizeIn(HttpResponseMessage answer) => answer.Headers.TryGetValues(SizeHeader, out var said)
        && long.TryParse(said.First(), NumberStyles.None, CultureInfo.InvariantCulture, out var size) ? size : null;

    /// <summary>The end of the range that has this offset.</summary>
    public static long EndOf(long offset, long size) => Math.Min(size, ((offset / RangeBytes) + 1) * RangeBytes);
}

/// <param name="Missing">The first missing offset of each incomplete range.</param>
/// <param name="Stored">Set once nothing is missing.</param>
internal sealed record RangeUpload(long[] Missing, StoredArtifact? Stored = null);

/// <summary>What a silo has answered to a request for an artifact. It has one of the three, or no artifact.</summary>
/// <param name="SizeBytes">The silo serves it in ranges.</param>
internal sealed record ArtifactAnswer(Stream? Content, SignedObject? Place, long? SizeBytes, bool IsRemote);
