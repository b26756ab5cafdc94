using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Regions.Space;

/// <summary>Measures the files of a region, and the disks on which they lie.</summary>
internal sealed class RegionFiles(RegionConfiguration region, FileLogStore logs, RegionArtifacts artifacts)
    : IStoredFiles
{
    private readonly string[] _folders = region.Store.Postgres is null
        ? [region.Folder.ArtifactRoot, region.Folder.LogRoot, region.Folder.Path]
        : [region.Folder.ArtifactRoot, region.Folder.LogRoot];

    public Func<string, DiskSpace?> ReadDisk { get; set; } = DiskMarks.Read;

    public string SumsFile => Path.Combine(region.Folder.Data, "storage-sums");

    /// <summary>Each of the folders may be a disk of its own. The one that is nearest to a hold counts.</summary>
    public DiskSpace? Disk() =>
        _folders.Select(ReadDisk).OfType<DiskSpace>().MinBy(disk => (double)disk.FreeBytes / disk.HoldBelow);

    public long LogBytes(JobId job) => logs.SizeOf(job);

    public Task<byte[]?> Index(string sha256) => Sha256Hex.IsValid(sha256)
        ? artifacts.Peek(sha256, ListedFiles.IndexBytesAtMost, CancellationToken.None)
        : Task.FromResult<byte[]?>(null);
}
