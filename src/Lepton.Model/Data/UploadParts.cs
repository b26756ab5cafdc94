namespace Lepton.Model;

/// <summary>How a file is cut for an upload. Equal files are cut alike, so S3 gives them equal ETags.</summary>
internal static class UploadParts
{
    /// <summary>A smaller file goes through the silo, as a direct upload takes several calls.</summary>
    public const long DirectFrom = 1 << 20;

    private const long Usual = 32 << 20;

    /// <summary>S3 takes 10,000 parts.</summary>
    public static long BytesOf(long size) => Usual * (1 + (size / (Usual * 10_000)));

    public static int CountOf(long size) => (int)Math.Max(1, (size + BytesOf(size) - 1) / BytesOf(size));
}
