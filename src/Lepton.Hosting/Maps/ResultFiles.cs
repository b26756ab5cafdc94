using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Maps;

internal sealed class ResultFiles(IArtifactStore artifacts, RegionDirectory directory) : IResultFiles
{
    public async Task<ArtifactRef> Put(JobSpec job, Stream lines)
    {
        var within = job.Residency?.Regions ?? default;
        var (sha256, bytes) = artifacts is IHasRegionArtifacts own
            ? await own.Local.Put(lines, null, new(within, [job.Tenant]), CancellationToken.None)
            : await artifacts.Put(lines, null, within, CancellationToken.None);
        return new(RangeResults.FileName, directory.Self, sha256, bytes);
    }
}
