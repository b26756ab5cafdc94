namespace Lepton.Conservation.Tests.Drawing;

/// <summary>The numbers that decide where a file lies. Seeds draw sizes and counts on both sides of each.</summary>
internal static class Limits
{
    public const long SiloDiskBytes = 256 << 20, NodeDiskBytes = 64 << 20;

    /// <summary>The working files that go with the end of an attempt, and those in one later upload.</summary>
    public const int UploadedBytes = 128 << 10, UploadedFiles = 8;

    /// <summary>With more files, a record names only their list.</summary>
    public const int WorkingFilesInRecord = 5, OutputsInRecord = 256;

    /// <summary>For so long after its upload, a file stays although no record names it.</summary>
    /// <remarks>As in the product, a silent node is declared lost sooner.</remarks>
    public static readonly TimeSpan FreshArtifacts = TimeSpan.FromSeconds(10);
}
