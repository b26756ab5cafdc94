using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Stores results of a job as an artifact of this region, with its team and residency.</summary>
internal interface IResultFiles
{
    Task<ArtifactRef> Put(JobSpec job, Stream lines);
}
